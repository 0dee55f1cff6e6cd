package dev.quoin.kv.cli.command;

import static dev.quoin.kv.Bytes.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.cli.CommandLineFixture;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KeyNotationTest {
  @TempDir Path directory;
  private final CommandLineFixture command = new CommandLineFixture();

  record Order(String table, long number) {}

  record Offer(
      int id, @Nullable BigDecimal price, double x, float y, @Nullable LocalDateTime time) {}

  record Everything(
      Order order,
      boolean flag,
      Bytes bytes,
      UUID id,
      Instant time,
      LocalDate date,
      DayOfWeek day) {}

  /** Returns keys with their notation, on which the command and the console must agree. */
  private static Map<Bytes, String> vectors() {
    Map<Bytes, String> vectors = new LinkedHashMap<>();
    Everything key =
        new Everything(
            new Order("<é\"\\\0), ", -256),
            true,
            Bytes.copyOf(new byte[] {0, -1}),
            new UUID(1, -1),
            Instant.ofEpochSecond(60, 5),
            LocalDate.ofEpochDay(3),
            DayOfWeek.MONDAY);
    vectors.put(
        utf8("{shop}").concat(TupleCodec.of(Everything.class).encode(key)),
        "{shop}(\"<é\\\"\\\\\\x00), \", -256, true, 0x00ff, 00000000-0000-0001-ffff-ffffffffffff, 60, 5, 3, \"MONDAY\")");
    TupleCodec<Order> orders = TupleCodec.of(Order.class);
    for (int bit = 0; bit < Long.SIZE; bit++) {
      for (long number : new long[] {1L << bit, (1L << bit) - 1, -1L << bit, 1 - (1L << bit)}) {
        vectors.put(orders.encode(new Order("", number)), "(\"\", " + number + ")");
      }
    }
    vectors.put(
        orders.encode(new Order("x".repeat(30_000), 0)), "(\"" + "x".repeat(30_000) + "\", 0)");
    for (String text : List.of("user:1", "Zoë B.", "&", "00000000000000017", "{shop}", "f(1)")) {
      vectors.put(utf8(text), text);
    }
    vectors.put(utf8("{shop}(17)"), "{shop}\\x2817)");
    vectors.put(utf8(" a\n\\ "), "\\x20a\\x0a\\\\\\x20");
    vectors.put(Bytes.copyOf(new byte[] {0, 0, 0, 20}), "\\x00\\x00\\x00\\x14");

    TupleCodec<Offer> offers = TupleCodec.of(Offer.class).allowingNulls();
    Map.of(
            new Offer(1, new BigDecimal("9.50"), -5.5, 0.1f, LocalDateTime.of(1970, 1, 1, 0, 1)),
            "(1, 9.5, -5.5d, 0.1f, 60, 0)",
            new Offer(2, new BigDecimal("-100"), 1e21, 1e-7f, null),
            "(2, -100.0, 1.0e21d, 1.0e-7f, null)",
            new Offer(3, BigDecimal.ZERO, -0.0, Float.NEGATIVE_INFINITY, null),
            "(3, 0.0, 0.0d, -Infinityf, null)",
            new Offer(4, null, Double.NaN, 0.000_001f, null),
            "(4, null, NaNd, 0.000001f, null)")
        .forEach((offer, text) -> vectors.put(offers.encode(offer), text));
    Random random = new Random(2);
    for (int i = 0; i < 2_000; i++) {
      BigDecimal price =
          BigDecimal.valueOf(random.nextLong() >> random.nextInt(64), random.nextInt(-30, 30));
      double x = i % 2 == 0 ? Double.longBitsToDouble(random.nextLong()) : price.doubleValue();
      Bytes offer =
          offers.encode(new Offer(i, price, x, Float.intBitsToFloat(random.nextInt()), null));
      vectors.put(offer, requireNonNull(KeyFormatter.asTuple(offer)));
    }
    return vectors;
  }

  private static List<Bytes> randomKeys(int count) {
    List<Bytes> keys = new ArrayList<>();
    byte[] alphabet =
        HexFormat.of().parseHex("000001020c1314151c214040262730ff7b7d28295c2220782cc3a980");
    Random random = new Random(1);
    for (int i = 0; i < count; i++) {
      byte[] bytes = new byte[1 + random.nextInt(10)];
      for (int at = 0; at < bytes.length; at++) {
        bytes[at] = alphabet[random.nextInt(alphabet.length)];
      }
      keys.add(Bytes.copyOf(bytes));
    }
    return keys;
  }

  @Test
  void notationCoversTextAndEveryTypeOfTheCodec() {
    vectors()
        .forEach((key, text) -> {
          assertThat(KeyFormatter.format(key)).isEqualTo(text);
          assertThat(KeyParser.key(utf8(text))).isEqualTo(key);
        });
  }

  @Test
  void everyKeySurvivesTheRoundTrip() {
    for (Bytes key : randomKeys(50_000)) {
      assertThat(KeyParser.key(utf8(KeyFormatter.format(key)))).isEqualTo(key);
    }
  }

  @Test
  @Tag("campaign") // needs Node.js
  void consoleHasTheSameNotation() throws IOException, InterruptedException {
    Map<Bytes, String> vectors = vectors();
    randomKeys(5_000).forEach(key -> vectors.putIfAbsent(key, KeyFormatter.format(key)));
    List<String> lines = new ArrayList<>();
    vectors.forEach(
        (key, text) -> lines.add(HexFormat.of().formatHex(key.toByteArray()) + "\t" + text));
    for (String name :
        List.of("http/console/notation.js", "http/console/bytes.js", "cli/command/notation.mjs")) {
      try (InputStream in =
          requireNonNull(getClass().getResourceAsStream("/dev/quoin/kv/" + name))) {
        Files.copy(in, directory.resolve(Path.of(name).getFileName()));
      }
    }
    Files.writeString(directory.resolve("package.json"), "{\"type\": \"module\"}");

    Process node =
        new ProcessBuilder("node", "notation.mjs")
            .directory(directory.toFile())
            .redirectInput(Files.write(directory.resolve("vectors"), lines).toFile())
            .redirectErrorStream(true)
            .start();

    List<String> printed = new String(node.getInputStream().readAllBytes(), UTF_8).lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      assertThat(printed.get(i)).isEqualTo(lines.get(i));
    }
    assertThat(node.waitFor()).isZero();
  }

  @Test
  void malformedKeyIsRefusedBeforeAStoreIsCreated() {
    for (String key :
        List.of(
            "(", "(1", "(a)", "(1,)", "(1 2)", "(0xf)", "(\"a)", "a\\q", "(9223372036854775808)")) {
      var answer = command.run("put", key, "1", "--readable", "--data", directory);
      assertThat(answer.code()).isEqualTo(2);
      assertThat(answer.err()).contains("cannot read the key " + key);
    }
    assertThat(directory).isEmptyDirectory();
  }

  private String run(Object... arguments) {
    return command.succeed(arguments, "--data", directory).out();
  }

  @Test
  void printedKeyWorksInEveryCommandWithTheOption() {
    String key = "{shop}(\"a\", 17)";
    run("put", key, "1", "--readable");
    run("put", "{shop}(\"a\\x00\", 17)", "other", "--readable");
    run("incr", key, "--readable");
    run("append", key, "0", "--readable");
    run("ttl", key, "--readable");
    assertThat(run("scan", "-w", "table")).contains(key);
    assertThat(run("get", key, "--readable")).isEqualTo("20");
    assertThat(run("scan", "--prefix", "{shop}(\"a\")", "--readable")).isEqualTo(key + "\t20\n");
    assertThat(run("count", "--from", key, "--to", "{shop}(\"a\", 18)", "--readable"))
        .isEqualTo("1\n");
    assertThat(run("dump", "--prefix", key, "--readable")).isEqualTo("{shop}\2a\0\25\21\t20\n");
    run("del", key, "--readable");
    assertThat(run("count")).isEqualTo("1\n");
  }

  @Test
  void putOfAPrintedKeyWritesItAsTextAndPointsToTheOption() {
    var literal = command.run("put", "{shop}(\"orders\", 17)", "x", "--data", directory);
    var plain = command.run("put", "user:{17}(a)", "x", "--data", directory);

    assertThat(literal.err()).contains("plain text", "add --readable");
    assertThat(plain.err()).isEmpty();
    assertThat(literal.out()).isEqualTo(plain.out());
    assertThat(run("get", "{shop}(\"orders\", 17)")).isEqualTo("x");
  }

  @Test
  void withoutTheOptionOnlyATerminalGetsTheNotation() {
    run("put", "(1)", "value", "--readable");
    assertThat(run("scan")).isEqualTo("\25\1\tvalue\n");
    assertThat(run("scan", "-w", "json", "--readable")).isEqualTo(run("scan", "-w", "json"));
    assertThat(command.run("get", "(1)", "--data", directory).err())
        .contains("not found", "add --readable");
    assertThat(command.run("scan", "--prefix", "(1)", "--data", directory).err())
        .contains("add --readable");

    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    var screen = new EscapingPrintStream(shown, true);
    CommandLineFixture.runOn(
        new Terminal(InputStream.nullInputStream(), screen, screen, false, false),
        "scan",
        "--data",
        directory);
    assertThat(shown.toString(UTF_8)).isEqualTo("(1)\tvalue\n");
  }
}
