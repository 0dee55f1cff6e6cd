package dev.quoin.kv.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the rows and cache entries that preview 14 wrote, and writes them again. Each line of the
 * samples holds the name of a class in {@link Rows}, and the JSON of one of its values.
 */
@Tag("extended")
final class ReleasedValuesTest {
  private static final TimeZone LOCAL = TimeZone.getDefault();

  /** An SQL date is written in the JVM's time zone, and the samples were written in UTC. */
  @BeforeAll
  static void useUtc() {
    TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
  }

  @AfterAll
  static void restoreTimeZone() {
    TimeZone.setDefault(LOCAL);
  }

  /**
   * These have several getters that match no field. Every release writes them in the order of
   * {@link Class#getDeclaredMethods}, which differs between runs of one JVM.
   */
  static final List<Class<?>> UNORDERED = List.of(Rows.Acronyms.class, Rows.GetterOnly.class);

  static final List<Class<?>> ORDERED =
      Rows.ALL.stream().filter(type -> !UNORDERED.contains(type)).toList();

  @ParameterizedTest
  @FieldSource("ORDERED")
  void rowKeepsItsBytes(Class<?> type) throws IOException {
    assertKeepTheirBytes(JsonCodec.of(type), samples("rows.tsv", type));
  }

  @ParameterizedTest
  @FieldSource("UNORDERED")
  <T> void rowWithoutAnOrderKeepsItsProperties(Class<T> type) throws IOException {
    Codec<T> codec = JsonCodec.of(type);
    JsonMapper trees = JsonMapper.shared();
    assertThat(samples("rows.tsv", type))
        .isNotEmpty()
        .allSatisfy(json -> {
          String again = codec.encode(codec.decode(Bytes.utf8(json))).toUtf8();
          assertThat(again).hasSameSizeAs(json);
          assertThat(trees.readTree(again)).isEqualTo(trees.readTree(json));
        });
  }

  /** A cache does not trust the JDK's classes in the one that is left out. */
  static final List<Class<?>> CACHED =
      Rows.ALL.stream().filter(type -> type != Rows.MoreContainers.class).toList();

  @ParameterizedTest
  @FieldSource("CACHED")
  void cacheEntryKeepsItsBytes(Class<?> type) throws IOException {
    Codec<Object> codec =
        PolymorphicJsonCodec.of(
            type.getClassLoader(), each -> each.getNestHost() == Rows.class, "the.setting");
    assertKeepTheirBytes(codec, samples("cache-entries.tsv", type));
  }

  private static <T> void assertKeepTheirBytes(Codec<T> codec, List<String> samples) {
    assertThat(samples)
        .isNotEmpty()
        .allSatisfy(json ->
            assertThat(codec.encode(codec.decode(Bytes.utf8(json))).toUtf8()).isEqualTo(json));
  }

  private static List<String> samples(String file, Class<?> type) throws IOException {
    try (InputStream in = ReleasedValuesTest.class.getResourceAsStream(file)) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .map(line -> line.split("\t"))
          .filter(cells -> cells[0].equals(type.getSimpleName()))
          .map(cells -> cells[1])
          .toList();
    }
  }
}
