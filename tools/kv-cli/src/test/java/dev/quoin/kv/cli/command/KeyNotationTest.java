package dev.quoin.kv.cli.command;

import static dev.quoin.kv.Bytes.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.cli.CommandLineFixture;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KeyNotationTest {
  @TempDir Path directory;
  private final CommandLineFixture command = new CommandLineFixture();

  record Order(String table, long number) {}

  record Everything(
      Order order,
      boolean flag,
      Bytes bytes,
      UUID id,
      Instant time,
      LocalDate date,
      DayOfWeek day) {}

  private static void assertNotation(Bytes key, String text) {
    assertThat(KeyFormatter.format(key)).isEqualTo(text);
    assertThat(KeyParser.key(utf8(text))).isEqualTo(key);
  }

  @Test
  void notationCoversEveryTypeOfTheCodec() {
    Everything key =
        new Everything(
            new Order("<é\"\\\0), ", -256),
            true,
            Bytes.copyOf(new byte[] {0, -1}),
            new UUID(1, -1),
            Instant.ofEpochSecond(60, 5),
            LocalDate.ofEpochDay(3),
            DayOfWeek.MONDAY);
    assertNotation(
        utf8("{shop}").concat(TupleCodec.of(Everything.class).encode(key)),
        "{shop}(\"<é\\\"\\\\\\x00), \", -256, true, 0x00ff, 00000000-0000-0001-ffff-ffffffffffff, 60, 5, 3, \"MONDAY\")");
    TupleCodec<Order> orders = TupleCodec.of(Order.class);
    for (int bit = 0; bit < Long.SIZE; bit++) {
      for (long number : new long[] {1L << bit, (1L << bit) - 1, -1L << bit, 1 - (1L << bit)}) {
        assertNotation(orders.encode(new Order("", number)), "(\"\", " + number + ")");
      }
    }
    assertNotation(
        orders.encode(new Order("x".repeat(30_000), 0)), "(\"" + "x".repeat(30_000) + "\", 0)");
  }

  @Test
  void textStaysText() {
    for (String text : List.of("user:1", "Zoë B.", "&", "00000000000000017", "{shop}", "f(1)")) {
      assertNotation(utf8(text), text);
    }
    assertNotation(utf8("{shop}(17)"), "{shop}\\x2817)");
    assertNotation(utf8(" a\n\\ "), "\\x20a\\x0a\\\\\\x20");
  }

  @Test
  void everyKeySurvivesTheRoundTrip() {
    byte[] alphabet = HexFormat.of().parseHex("000001020c1314151c262730ff7b7d28295c2220782cc3a980");
    Random random = new Random(1);
    for (int i = 0; i < 50_000; i++) {
      byte[] bytes = new byte[1 + random.nextInt(10)];
      for (int at = 0; at < bytes.length; at++) {
        bytes[at] = alphabet[random.nextInt(alphabet.length)];
      }
      Bytes key = Bytes.copyOf(bytes);
      assertThat(KeyParser.key(utf8(KeyFormatter.format(key)))).isEqualTo(key);
    }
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
    assertThat(run("get", key, "--readable")).isEqualTo("20\n");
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
    assertThat(run("get", "{shop}(\"orders\", 17)")).isEqualTo("x\n");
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
