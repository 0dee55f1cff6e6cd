package dev.quoin.kv.json;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.EnumNamingStrategies;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.KebabCaseStrategy;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.EnumNaming;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.annotation.JsonTypeIdResolver;
import com.fasterxml.jackson.databind.jsontype.impl.ClassNameIdResolver;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** The imported annotations are Jackson 2's. */
@SuppressWarnings("unused") // Jackson uses the members.
final class Jackson2AnnotationsTest {
  @JsonNaming(SnakeCaseStrategy.class)
  record Generated(
      String firstName, @JsonSerialize(using = ToStringSerializer.class) long creditLimit) {}

  @tools.jackson.databind.annotation.JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  interface GeneratedMixIn {
    @tools.jackson.databind.annotation.JsonSerialize(
        using = tools.jackson.databind.ser.std.ToStringSerializer.class)
    long creditLimit();
  }

  @tools.jackson.databind.annotation.JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  interface HalfMixIn {}

  @JsonNaming(SnakeCaseStrategy.class)
  @tools.jackson.databind.annotation.JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  static class Both {
    public String firstName;

    @JsonSerialize(using = ToStringSerializer.class)
    @tools.jackson.databind.annotation.JsonSerialize(
        using = tools.jackson.databind.ser.std.ToStringSerializer.class)
    public long creditLimit;
  }

  @JsonNaming(KebabCaseStrategy.class)
  static final class Overriding extends Both {}

  record Deep(Map<String, List<Optional<Generated[]>>> values) {}

  @JsonNaming(SnakeCaseStrategy.class)
  interface Named {}

  record Inheriting(String firstName) implements Named {}

  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonSerialize(using = ToStringSerializer.class)
  @interface AsText {}

  record Bundled(@AsText long number) {}

  record OnParameter(@JsonDeserialize(as = Integer.class) Number number) {}

  static final class OnPrivateField {
    public int shown;

    @JsonSerialize private int hidden;
  }

  static final class OnHiddenSetter {
    public int shown;

    @JsonDeserialize
    private void restore(int shown) {}
  }

  @EnumNaming(EnumNamingStrategies.LowerCamelCaseStrategy.class)
  enum Color {
    DARK_RED
  }

  record AsKey(Map<Color, Integer> counts) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
  @JsonTypeIdResolver(ClassNameIdResolver.class)
  interface Resolved {}

  @tools.jackson.databind.annotation.JsonDeserialize(builder = Built.Builder.class)
  record Built(int size) {
    @JsonPOJOBuilder(withPrefix = "")
    static final class Builder {
      private int size;

      public Builder size(int size) {
        this.size = size;
        return this;
      }

      public Built build() {
        return new Built(size);
      }
    }
  }

  record Untyped(Object any) {}

  record Tree(JsonNode tree) {}

  private static final Generated ANN = new Generated("Ann", 500);

  @ParameterizedTest
  @ValueSource(
      classes = {
        Generated.class,
        Overriding.class,
        Deep.class,
        Inheriting.class,
        Bundled.class,
        OnParameter.class,
        OnPrivateField.class,
        OnHiddenSetter.class,
        Color.class,
        AsKey.class,
        Resolved.class,
        Built.class
      })
  void classWithOnlyTheOldAnnotationIsRefusedWithAnyMapper(Class<?> type) {
    assertRefused(() -> JsonCodec.of(type));
    assertRefused(() -> JsonCodec.of(type, new JsonMapper()));
  }

  @Test
  void classThatOnlyAValueShowsIsRefusedWhenItIsWritten() {
    assertRefused(() -> JsonCodec.of(Untyped.class).encode(new Untyped(List.of(ANN))));
    assertRefused(() ->
        PolymorphicJsonCodec.of(getClass().getClassLoader(), _ -> true, "the.setting")
            .encode(List.of(ANN)));
  }

  @Test
  void mixInMustCoverEachAnnotation() {
    ObjectMapper mapper =
        JsonCodec.mapperBuilder().addMixIn(Generated.class, HalfMixIn.class).build();
    assertThatThrownBy(() -> JsonCodec.of(Generated.class, mapper))
        .hasMessageContainingAll(
            "creditLimit", "add @tools.jackson.databind.annotation.JsonSerialize");
  }

  @Test
  void rowOfAClassThatCannotBeEditedIsReadWholeWithAMixIn() throws IOException {
    Bytes stored = writtenByJackson2(ANN);
    ObjectMapper mapper =
        JsonCodec.mapperBuilder().addMixIn(Generated.class, GeneratedMixIn.class).build();
    Codec<Generated> codec = JsonCodec.of(Generated.class, mapper);

    assertThat(codec.decode(stored)).isEqualTo(ANN);
    assertThat(codec.encode(ANN)).isEqualTo(stored);
  }

  @Test
  void rowOfAClassWithBothAnnotationsIsReadWhole() throws IOException {
    Both row = new Both();
    row.firstName = "Ann";
    row.creditLimit = 500;
    Bytes stored = writtenByJackson2(row);

    assertThat(stored).isEqualTo(utf8("{\"first_name\":\"Ann\",\"credit_limit\":\"500\"}"));
    assertThat(JsonCodec.of(Both.class).decode(stored)).usingRecursiveComparison().isEqualTo(row);
    assertThat(JsonCodec.of(Both.class).encode(row)).isEqualTo(stored);
  }

  @Test
  void treeOfJackson2IsRefused() {
    JsonNode tree = JsonNodeFactory.instance.objectNode().put("a", 1);
    assertThatThrownBy(() -> JsonCodec.of(Tree.class)).hasMessageContaining("use Jackson 3's");
    assertThatThrownBy(() -> JsonCodec.of(Untyped.class).encode(new Untyped(tree)))
        .hasMessageContaining("use Jackson 3's");
  }

  private static Bytes writtenByJackson2(Object row) throws IOException {
    return Bytes.copyOf(new com.fasterxml.jackson.databind.ObjectMapper().writeValueAsBytes(row));
  }

  private static void assertRefused(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
        .hasMessageContaining("add @tools.jackson.databind.annotation.");
  }
}
