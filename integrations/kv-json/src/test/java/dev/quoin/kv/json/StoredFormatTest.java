package dev.quoin.kv.json;

import static dev.quoin.kv.json.RandomRows.contents;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.KvException;
import dev.quoin.kv.tck.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import tools.jackson.databind.cfg.PackageVersion;
import tools.jackson.databind.node.ObjectNode;

/**
 * Compares the codec with Jackson 2, configured as in preview 14. The build runs this on our
 * Jackson 3 and on Spring Boot's.
 */
@Tag("extended")
final class StoredFormatTest {
  private static final ObjectMapper JACKSON_2 =
      JsonMapper.builder()
          .addModules(new JavaTimeModule(), new Jdk8Module())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
          .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private static final tools.jackson.databind.ObjectMapper TREES =
      JsonCodec.mapperBuilder().build();

  @Test
  void runsOnTheJacksonThatTheBuildAsksFor() {
    assertThat(PackageVersion.VERSION).hasToString(System.getProperty("quoin.jackson.version"));
  }

  record Durations(
      @JsonFormat(shape = JsonFormat.Shape.NUMBER_INT) Duration whole,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER_FLOAT) Duration fraction,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER_INT, pattern = "MILLIS") Duration millis,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER_INT) List<Duration> list,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER_INT) Optional<Duration> maybe) {}

  @JsonInclude(value = JsonInclude.Include.NON_EMPTY, content = JsonInclude.Include.NON_EMPTY)
  record Contents(
      Map<String, String> map,
      Optional<String> maybe,
      @JsonInclude(content = JsonInclude.Include.NON_EMPTY) Map<String, String> own) {}

  /** These have no samples of preview 14. */
  static final List<Class<?>> ANNOTATED = List.of(Durations.class, Contents.class);

  @ParameterizedTest
  @FieldSource({"dev.quoin.kv.json.Rows#ALL", "ANNOTATED"})
  <T> void bothVersionsWriteTheSameBytesAndReadThemAlike(Class<T> type) throws IOException {
    RandomRows rows = new RandomRows(new Random(Seeds.next(type.getSimpleName())));
    Codec<T> codec = JsonCodec.of(type);
    Codec<T> ofBuilder = JsonCodec.of(type, JsonCodec.mapperBuilder().build());
    for (int i = 0; i < 100; i++) {
      T row = type.cast(rows.value(type));
      byte[] expected = JACKSON_2.writerFor(type).writeValueAsBytes(row);
      Bytes json = codec.encode(row);

      assertThat(json.toUtf8()).isEqualTo(Bytes.copyOf(expected).toUtf8());
      assertThat(ofBuilder.encode(row)).isEqualTo(json);
      assertThat(contents(codec.decode(json)))
          .as(json.toUtf8())
          .isEqualTo(contents(JACKSON_2.readValue(expected, type)));
    }
  }

  /** Another release of the application may have written the row. */
  @ParameterizedTest
  @FieldSource("dev.quoin.kv.json.Rows#ALL")
  <T> void bothVersionsReadAMissingNullOrUnknownPropertyAlike(Class<T> type) {
    RandomRows rows = new RandomRows(new Random(Seeds.next(type.getSimpleName())));
    Codec<T> codec = JsonCodec.of(type);
    for (int i = 0; i < 5; i++) {
      ObjectNode row =
          (ObjectNode) JsonTrees.read(TREES, codec.encode(type.cast(rows.value(type))));
      assertReadAlike(codec, type, row.deepCopy().put("added", 1));
      for (String name : row.propertyNames()) {
        assertReadAlike(codec, type, row.deepCopy().without(name));
        assertReadAlike(codec, type, row.deepCopy().putNull(name));
      }
    }
  }

  private static void assertReadAlike(Codec<?> codec, Class<?> type, ObjectNode row) {
    Bytes json = JsonTrees.write(row);
    assertThat(outcome(() -> codec.decode(json)))
        .as(json.toUtf8())
        .isEqualTo(outcome(() -> JACKSON_2.readValue(json.toUtf8(), type)));
  }

  private static String outcome(Callable<?> read) {
    try {
      return contents(read.call());
    } catch (Exception e) {
      assertThat(e).isInstanceOfAny(IOException.class, UncheckedIOException.class);
      return "unreadable";
    }
  }

  @Test
  void bothVersionsKeepTheEmptyValuesInTheMapOfAnAnnotatedClass() throws IOException {
    Contents row = new Contents(Map.of("a", ""), Optional.of(""), Map.of("a", ""));
    assertThat(JsonCodec.of(Contents.class).encode(row).toUtf8())
        .isEqualTo(JACKSON_2.writeValueAsString(row));
  }

  @Test
  void bothVersionsKeepAPropertyWithoutAViewInAnyView() throws IOException {
    Rows.TwoConstructors row = new Rows.TwoConstructors();
    var mapper = JsonCodec.mapperBuilder().defaultSerializationView(String.class).build();
    assertThat(JsonCodec.of(Rows.TwoConstructors.class, mapper).encode(row).toUtf8())
        .isEqualTo(JACKSON_2.writerWithView(String.class).writeValueAsString(row));
  }

  @Test
  void bothVersionsRefuseAnObjectWithoutProperties() {
    Object row = List.of(new Object());
    assertThatThrownBy(() -> JACKSON_2.writeValueAsString(row))
        .hasMessageContaining("No serializer");
    assertThatThrownBy(() -> JsonCodec.of(Object.class).encode(row))
        .hasMessageContaining("No serializer");
  }

  @Test
  void bothVersionsAcceptTheSameNesting() throws IOException {
    Object nested = List.of();
    for (int depth = 1; depth < 1_000; depth++) {
      nested = List.of(nested);
    }
    Codec<Object> codec = JsonCodec.of(Object.class);
    assertThat(codec.encode(nested).toUtf8()).isEqualTo(JACKSON_2.writeValueAsString(nested));

    Object deeper = List.of(nested);
    assertThatThrownBy(() -> JACKSON_2.writeValueAsString(deeper)).hasMessageContaining("depth");
    assertThatThrownBy(() -> codec.encode(deeper))
        .isInstanceOf(KvException.class)
        .hasMessageContaining("depth");
  }
}
