package dev.quoin.kv.cli.records;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads CSV files with titles, tabs and further columns. */
@Tag("extended")
class CsvLoadTest {
  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();

  private Path data() {
    return directory.resolve("store");
  }

  private Answer load(String text, Object... options) throws IOException {
    Path file = Files.writeString(directory.resolve("prices.csv"), text);
    return kv.run("load", file, "--data", data(), options);
  }

  private String entries() {
    return kv.succeed("scan", "--data", data()).out();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Prices\nkey,value\ntea,3\n",
        "Prices,\r,\rKey,Value\rtea,3\r",
        "sep=|\rPrices|\rkey|value\rtea|3",
        "Prices,\r\n,\r\nKey,Value\r\ntea,3\r\n",
        "\"Prices,\nnet\",\nvalue,key\n3,tea",
        "Prices, net;\n;\nkey;value\ntea;3\n",
        ",Prices,\n,key,value\n,tea,3\n",
        "Prices\n\"key\", \"value\"\ntea, 3\n",
        "sep=|\nPrices|\nkey|value\ntea|3\n",
        "Prices\nkey\tvalue\ntea\t3\n",
        "Prices, March 2031\nkey,value\ntea,3\n",
        "Prices, net, in euros,\r\n\r\nkey,value\r\ntea,3\r\n",
        "Prices, March 2031\nkey;value\ntea;3\n",
        "Prices; March, 2031\nkey\tvalue\ntea\t3\n",
        "Prices\t\n\t\nkey\tvalue\ntea\t3\n"
      })
  void titleAboveTheHeaderIsSkippedWithAWarning(String text) throws IOException {
    assertThat(load(text).err()).containsPattern("warning: skipped line \\d, \"Prices");
    assertThat(entries()).isEqualTo("tea\t3\n");
  }

  @Test
  void everyTitleIsNamedWhenReadingStandardInput() {
    kv.withInput("Prices,\n\nMarch,\nkey,value\ntea,3\n");
    assertThat(kv.succeed("load", "-", "--format", "csv", "--data", data()).err())
        .contains("line 1, \"Prices\"", "line 3, \"March\"");
    assertThat(entries()).isEqualTo("tea\t3\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "key,value,origin\ntea,3,India\n",
        "origin;value;key\nIndia;3;tea\n",
        "key, value, origin\r\ntea, 3, India\r\n",
        "key\torigin\tvalue\ntea\t\t3\n"
      })
  void furtherNamedColumnIsIgnoredWithAWarning(String text) throws IOException {
    assertThat(load(text).err()).containsPattern("warning: ignored column \\d, \"origin\"");
    assertThat(entries()).isEqualTo("tea\t3\n");
  }

  @Test
  void tabSeparatedHeaderIsSkippedWithAWarningInUtf16() throws IOException {
    Path file = directory.resolve("prices.csv");
    Files.writeString(file, "Key\tValue\r\ntea\t\"3,5\"\r\n", UTF_16);
    assertThat(kv.succeed("load", file, "--data", data()).err())
        .contains("skipped line 1, a tab-separated header");
    assertThat(entries()).isEqualTo("tea\t3,5\n");
  }

  @Test
  void loadLeavesStandardInputOpen() throws IOException {
    try (InputStream in =
        Files.newInputStream(Files.writeString(directory.resolve("in"), "tea\t3\n"))) {
      kv.withInput(in).succeed("load", "-", "--data", data());

      assertThat(in.read()).isEqualTo(-1);
    }
  }

  @Test
  void formatTsvLoadsAHeaderAsAnEntry() throws IOException {
    load("key\tvalue\ntea\t3\n", "--format", "tsv");
    assertThat(entries()).isEqualTo("key\tvalue\ntea\t3\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a,\nb,\nc,3\n",
        "a, 1\nb, 2\nc, 3\n",
        "a,1\nkey,value\nz,3\n",
        "a,\nb,2\nkey,value\n",
        "a\t1\nkey\tvalue\nz\t\"3\n",
        "a,\"text\nkey;value\n\"\nb,2\nc,3\n",
        "a,id;key;value\nb,2\nc,3\n"
      })
  void recordsThatResembleATitleOrAHeaderAreLoaded(String text) throws IOException {
    assertThat(load(text).err()).contains("acknowledged 3").doesNotContain("warning");
  }

  @Test
  void entryOfADumpThatEqualsItsHeaderIsLoadedAndMentioned() throws IOException {
    assertThat(load("key,value\na,\nkey,value\nz,3\n").err())
        .contains("acknowledged 3", "repeats the header");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "key,value,value\ntea,3,4\n",
        "key,value,origin\ntea,3,5,India\n",
        "key,value,origin,\ntea,3,5,India\n",
        "key,value,origin\n,,India\n",
        "coffee,4,Peru\nkey,value,origin\ntea,3,India\n",
        "coffee,4\nkey;value\ntea;3\n"
      })
  void ambiguousFileIsRejected(String text) throws IOException {
    assertThat(load(text).code()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\nkey\tvalue\nz\t1\n", "a\tSmith, \"Al\"\n"})
  void tsvThatAnEarlierReleaseHasDumpedToACsvFileIsLoaded(String records) throws IOException {
    assertThat(load(records).code()).isZero();
    assertThat(entries()).isEqualTo(records.stripLeading());
  }

  @Test
  void skipCountsRecordsAndNotTitles() throws IOException {
    String text = "Prices;;\norigin;value;key\nIndia;3;tea\nPeru;4;coffee\n";
    assertThat(load(text, "--skip", 3).err()).contains("at most the file's 2 records");
    assertThat(load(text, "--skip", 1).err()).contains("acknowledged 2");
    assertThat(entries()).isEqualTo("coffee\t4\n");
  }

  @Test
  void loadAfterAFailedOneStoresItsWholeFile() throws IOException {
    String rows =
        IntStream.range(0, 20_000).mapToObj(i -> i + ",new\n").collect(Collectors.joining());
    assertThat(load(rows + "broken\n").err()).contains("line 20001");
    load(rows.replace("new", "old"));
    assertThat(load(rows).code()).isZero();
    assertThat(entries()).hasLineCount(20_000).doesNotContain("old");
    assertThat(kv.succeed("keyspace", "list", "-w", "simple", "--data", data()).out())
        .isEqualTo("default\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\r", "\n", "\r\n"})
  void quotedLineBreaksAreKeptWithEveryLineEnding(String end) throws IOException {
    String beyondTheHead = "x".repeat(CsvLayout.MAX_HEAD_BYTES);
    String text =
        String.join(end, "a,\"1\"\"\n2\r3\r\n4\"", "b,5\" nail", "c," + beyondTheHead, "d,6", "");
    assertThat(load(text).code()).isZero();
    assertThat(entries())
        .isEqualTo("a\t1\"\n2\r3\r\n4\nb\t5\" nail\nc\t" + beyondTheHead + "\nd\t6\n");
  }

  @Test
  void carriageReturnOutsideQuotesEndsARow() throws IOException {
    assertThat(load("a,1\r2\nb,3\n").err()).contains("line 2: found 1 CSV fields");
  }
}
