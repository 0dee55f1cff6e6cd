package dev.quoin.kv.json;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

class JsonCodecTest {
  record Order(
      int id, @Nullable String note, Instant at, Duration within, @Nullable OffsetDateTime paid) {}

  record Cart(String firstName, int items) {}

  /** A mutable class with a public field. */
  public static final class Bean {
    public String name = "";
  }

  private static final Codec<Order> ORDERS = JsonCodec.of(Order.class);

  @Test
  void recordsEncodeAsJsonObjectsWithIsoDates() {
    Order order =
        new Order(
            7,
            "é",
            Instant.parse("2026-01-02T03:04:05.678Z"),
            Duration.ofMinutes(90),
            OffsetDateTime.parse("2026-01-02T03:04:05+02:00"));
    Bytes json =
        utf8(
            "{\"id\":7,\"note\":\"é\",\"at\":\"2026-01-02T03:04:05.678Z\",\"within\":\"PT1H30M\","
                + "\"paid\":\"2026-01-02T03:04:05+02:00\"}");
    assertThat(ORDERS.encode(order)).isEqualTo(json);
    assertThat(ORDERS.decode(json)).isEqualTo(order);
    assertThat(ORDERS.decode(utf8("__").concat(json).slice(2, json.length() + 2))).isEqualTo(order);
  }

  @Test
  void jsonDecodingToleratesUnknownAndMissingProperties() {
    assertThat(JsonCodec.of(Cart.class).decode(utf8("{\"firstName\":\"Ann\",\"was\":[1]}")))
        .isEqualTo(new Cart("Ann", 0));
    assertThat(JsonCodec.of(Bean.class).decode(utf8("{\"name\":\"Ann\",\"was\":1}")).name)
        .isEqualTo("Ann");
  }

  @Test
  void genericTypesRoundTripWithTheirTypeArguments() {
    Codec<Map<String, List<Cart>>> codec = JsonCodec.of(new TypeReference<>() {});
    Map<String, List<Cart>> carts = Map.of("a", List.of(new Cart("Ann", 1)));
    assertThat(codec.decode(codec.encode(carts))).isEqualTo(carts);
    assertThat(codec)
        .hasToString(
            "JsonCodec[java.util.Map<java.lang.String,java.util.List<"
                + "dev.quoin.kv.json.JsonCodecTest$Cart>>]");
  }

  @Test
  void jsonCodecUsesTheNamingAndUnknownPropertySettingsOfACustomMapper() {
    JsonMapper mapper =
        JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();
    Codec<Cart> codec = JsonCodec.of(Cart.class, mapper);
    assertThat(codec.encode(new Cart("Ann", 1)))
        .isEqualTo(utf8("{\"first_name\":\"Ann\",\"items\":1}"));
    assertThatThrownBy(() -> codec.decode(utf8("{\"was\":1}")))
        .isInstanceOf(UncheckedIOException.class);
    assertThat(JsonCodec.of(new TypeReference<List<Cart>>() {}, mapper).decode(utf8("[]")))
        .isEmpty();
  }

  @Test
  void malformedJsonAndUnserializableValuesAreRejected() {
    for (String other : List.of("", "{", "[]", "{} {}", "\"Ann\"")) {
      assertThatThrownBy(() -> ORDERS.decode(utf8(other)))
          .as(other)
          .isInstanceOf(UncheckedIOException.class);
    }
    assertThatThrownBy(() -> JsonCodec.of(Object.class).encode(new Object()))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
        .hasMessageStartingWith(
            "cannot write a value of type java.lang.Object as JSON: No serializer");
  }

  sealed interface Payment {}

  record Card(String number) implements Payment {}

  record Sale(Payment payment) {}

  static class Parcel {
    public String address = "Oslo";
    @JsonIgnore public String scratch = "";
  }

  static final class Insured extends Parcel {
    private long cents;

    public long getCents() {
      return cents;
    }
  }

  record Van(List<Parcel> parcels, Set<Parcel> spare, Map<String, Parcel> byName) {}

  @Test
  void valueThatCannotBeReadBackIsRefused() {
    assertThatThrownBy(() -> JsonCodec.of(Sale.class).encode(new Sale(new Card("1"))))
        .isInstanceOf(KvException.class)
        .hasMessageContaining("@JsonTypeInfo");
  }

  @Test
  void subclassWithItsOwnFieldsIsRefusedAtAnyDepth() {
    Parcel insured = new Insured();
    assertThatThrownBy(() -> JsonCodec.of(Parcel.class).encode(insured))
        .hasMessageContaining("cents");
    for (Van van :
        List.of(
            new Van(List.of(new Parcel(), insured), Set.of(), Map.of()),
            new Van(List.of(), Set.of(new Parcel(), insured), Map.of()),
            new Van(List.of(), Set.of(), Map.of("a", insured)))) {
      assertThatThrownBy(() -> JsonCodec.of(Van.class).encode(van)).hasMessageContaining("cents");
    }
  }

  @Test
  void fieldsThatJacksonNeverWritesMayBeLost() {
    Parcel parcel =
        new Parcel() {
          @SuppressWarnings("unused") // Only its presence matters.
          boolean isDirty = true;
        };
    parcel.scratch = "not stored";
    assertThat(JsonCodec.of(Parcel.class).encode(parcel).toUtf8())
        .isEqualTo("{\"address\":\"Oslo\"}");
  }
}
