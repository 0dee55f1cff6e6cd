package dev.quoin.kv.cli.records;

import static dev.quoin.kv.Bytes.utf8;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.UsageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordFormatsTest {
  @Test
  void tsvValueIsEveryByteAfterTheFirstTab() throws IOException {
    byte[] file = "\na\t1\t2\\n\r\n\nb\t\nc\tlast".getBytes(UTF_8);
    assertThat(read(file, RecordFormat.TSV))
        .containsExactly(
            new FileRecord(utf8("a"), utf8("1\t2\\n\r")),
            new FileRecord(utf8("b"), Bytes.EMPTY),
            new FileRecord(utf8("c"), utf8("last")));
  }

  @Test
  void malformedLineInAnImportFileIsReportedWithItsLineNumber() {
    assertThatThrownBy(() -> read("a\t1\nno tab\n".getBytes(UTF_8), RecordFormat.TSV))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("line 2")
        .hasMessageContaining("no tab");
    assertThatThrownBy(() -> read("\tvalue\n".getBytes(UTF_8), RecordFormat.TSV))
        .hasMessageContaining("the key is empty");
    for (String bad :
        List.of(
            "{\"key\":\"a\"}",
            "{\"key\":1,\"value\":\"b\"}",
            "[]",
            "{\"key\":\"a\",\"value\":\"b\"",
            "{\"key\":\"a\",\"value\":\"b\"} x",
            "{\"key\":\"a\",\"valueBase64\":\"***\"}",
            "nonsense")) {
      assertThatThrownBy(() -> read(bad.getBytes(UTF_8), RecordFormat.JSON))
          .as(bad)
          .isInstanceOf(UsageException.class)
          .hasMessageContaining("line 1");
    }
  }

  /** Covers the ways in which editors and spreadsheets save files on different systems. */
  @ParameterizedTest
  @EnumSource(names = {"TSV", "JSON"})
  void importFileReaderAcceptsByteOrderMarksCrlfBlankLinesAndUtf16(RecordFormat form)
      throws IOException {
    List<FileRecord> records =
        List.of(new FileRecord(utf8("é"), utf8("1")), new FileRecord(utf8("b"), utf8("☃ 😀")));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RecordWriter writer = new RecordWriter(out, form, false);
    for (FileRecord record : records) {
      writer.write(record);
    }
    String clean = out.toString(UTF_8);
    for (String saved :
        List.of(
            clean,
            "\uFEFF" + clean,
            clean.replace("\n", "\r\n"),
            clean.replace("\n", "\r\n").strip(),
            clean.replace("\n", "\n  \n"),
            clean.replace("\n", "\r\n\t\r\n"),
            "\r\n" + clean.replace("\n", "\r\n"))) {
      assertThat(read(saved.getBytes(UTF_8), form)).as(saved).isEqualTo(records);
      String marked = "\uFEFF" + saved.replace("\uFEFF", "");
      assertThat(read(marked.getBytes(UTF_16LE), form)).isEqualTo(records);
      assertThat(read(marked.getBytes(UTF_16BE), form)).isEqualTo(records);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          TSV  | a\\t1\\r\\nb\\t2\\n          | line 2: ends in LF but earlier lines end in CRLF
          TSV  | a\\t1\\nb\\t2\\r\\n          | line 2: ends in CRLF but earlier lines end in LF
          TSV  | a\\t1\\rb\\t2\\r             | line 1: the file has carriage returns but no line feed
          JSON | {"key":"a"}\\r{}\\r          | line 1: the file has carriage returns but no line feed
          JSON | {"key":"a\\ud83d","value":""} | line 1: field key contains an unpaired surrogate
          JSON | {"key":"a","value":"\\udc4d"} | line 1: field value contains an unpaired surrogate
          JSON | {"key":"a","keyBase64":"YQ=="} | line 1: field keyBase64 duplicates an earlier field
          JSON | {"key":"a","value":"","expires":5} | line 1: expected a string in field expires
          JSON | {"key":"a","value":"","expires":"soon"} | line 1: field expires: soon (expected: a timestamp
          JSON | [{"key":"a","value":""}]     | line 1: expected a JSON object on each line
          """)
  void importFileReaderRejectsAmbiguousLineEndingsAndInvalidJsonFields(
      RecordFormat form, String escaped, String message) {
    String file = escaped.replace("\\t", "\t").replace("\\r", "\r").replace("\\n", "\n");
    assertThatThrownBy(() -> read(file.getBytes(UTF_8), form))
        .isInstanceOf(UsageException.class)
        .hasMessageStartingWith(message);
  }

  @Test
  void jsonReaderRejectsInvalidUtf8() {
    // The first is an overlong encoding of a slash, which lenient decoders accept.
    for (String bytes : List.of("\u00c0\u00af", "\u00fc")) {
      byte[] file = "{\"key\":\"%s\",\"value\":\"\"}".formatted(bytes).getBytes(ISO_8859_1);
      assertThatThrownBy(() -> read(file, RecordFormat.JSON))
          .hasMessageContaining("not valid UTF-8");
    }
  }

  @Test
  void tsvRoundTripsLeadingBomAndTrailingCarriageReturn() throws IOException {
    Bytes marked = Bytes.copyOf(new byte[] {(byte) 0xFF, (byte) 0xFE, 'a', 0});
    List<FileRecord> records =
        List.of(
            new FileRecord(marked, utf8("1\r")),
            new FileRecord(utf8("\uFEFFb"), utf8("2")),
            new FileRecord(utf8("c\r"), utf8("\r")),
            new FileRecord(utf8(" "), Bytes.EMPTY));
    for (int from = 0; from < records.size(); from++) {
      for (int to = from; to <= records.size(); to++) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        RecordWriter writer = new RecordWriter(out, RecordFormat.TSV, false);
        for (FileRecord record : records.subList(from, to)) {
          writer.write(record);
        }
        assertThat(read(out.toByteArray(), RecordFormat.TSV)).isEqualTo(records.subList(from, to));
      }
    }
  }

  @Test
  void tsvWriterRejectsTabInKeyAndLineFeedInValue() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RecordWriter writer = new RecordWriter(out, RecordFormat.TSV, false);
    assertThatThrownBy(() -> writer.write(new FileRecord(utf8("a\tb"), utf8("1"))))
        .hasMessageContaining("tab");
    assertThatThrownBy(() -> writer.write(new FileRecord(utf8("a"), utf8("1\n2"))))
        .hasMessageContaining("the value contains a line feed")
        .hasMessageContaining("--format json");
    assertThat(out.size()).isZero();
  }

  private static List<FileRecord> read(byte[] file, RecordFormat form) throws IOException {
    return read(RecordReader.of(new ByteArrayInputStream(file), form, false, warning -> {}));
  }

  private static List<FileRecord> read(RecordReader reader) throws IOException {
    List<FileRecord> records = new ArrayList<>();
    for (FileRecord record = reader.next(); record != null; record = reader.next()) {
      records.add(record);
    }
    return records;
  }

  @Test
  void repeatedCsvHeaderAndQuotedCellOfASpreadsheetStopALoad() throws IOException {
    assertThatThrownBy(() -> read("Key,Value\na,1\nKey,Value\n".getBytes(UTF_8), RecordFormat.CSV))
        .hasMessageContainingAll("line 3", "repeats the header");
    assertThatThrownBy(() -> read("a\t\"say \"\"hi\"\"\"\r\n".getBytes(UTF_8), RecordFormat.TSV))
        .hasMessageContainingAll("line 1", "the value is in quotes");
    assertThat(read("a\t\"json\"\r\n".getBytes(UTF_8), RecordFormat.TSV))
        .containsExactly(new FileRecord(utf8("a"), utf8("\"json\"")));
  }

  @Test
  void csvReaderParsesQuotedFieldsAndReportsMalformedRows() throws IOException {
    String saved = "\uFEFFé,1\r\n\r\n\"a,b\",\"say \"\"hi\"\"\nagain\"\r\nempty,";
    assertThat(read(saved.getBytes(UTF_8), RecordFormat.CSV))
        .containsExactly(
            new FileRecord(utf8("é"), utf8("1")),
            new FileRecord(utf8("a,b"), utf8("say \"hi\"\nagain")),
            new FileRecord(utf8("empty"), utf8("")));
    for (String broken : List.of("a,1\nb,2,3\n", "a,1\nb\n", "a,1\nb,\"open\n")) {
      assertThatThrownBy(() -> read(broken.getBytes(UTF_8), RecordFormat.CSV))
          .as(broken)
          .hasMessageContaining("line 2");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "value,key\n1,a",
        "key, value\na , 1 \n  \n",
        "key, value,\na, 1,",
        "\"Value\" ; \"KEY\"\r\n\"1\" ; \"a\"\r\n",
        "sep=,\nkey,value\na,1",
        "\uFEFF\"sep=|\"\r\na|1\r\n",
        "sep=\t\nkey\tvalue\na\t1",
        ",,,\n,key,value,\n,a,1,"
      })
  void csvHeaderDeterminesSeparatorAndColumnOrder(String text) throws IOException {
    assertThat(read(text.getBytes(UTF_8), RecordFormat.CSV))
        .containsExactly(new FileRecord(utf8("a"), utf8("1")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a, 1 ", "key,value\na, 1 ", "key, value\na, \" 1 \" "})
  void csvReaderPreservesSignificantSpaces(String text) throws IOException {
    assertThat(read(text.getBytes(UTF_8), RecordFormat.CSV))
        .containsExactly(new FileRecord(utf8("a"), utf8(" 1 ")));
  }

  @ParameterizedTest
  @MethodSource("formulas")
  void csvDumpKeepsAFormulaAsTextAndLoadsItBack(String value, String cell) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    FileRecord record = new FileRecord(utf8("k"), utf8(value));
    new RecordWriter(out, RecordFormat.CSV, false).write(record);

    assertThat(out.toString(UTF_8)).isEqualTo("key,value\nk," + cell + "\n");
    assertThat(read(out.toByteArray(), RecordFormat.CSV)).containsExactly(record);
  }

  static Stream<Arguments> formulas() {
    return Stream.of(
        Arguments.of("Ann;=1+1", "\"Ann;=1+1\""),
        Arguments.of("Bob\t=2+2", "\"Bob\t=2+2\""),
        Arguments.of("\n=3+3", "\"'\\\n=3+3\""),
        Arguments.of("\ntext", "\"\ntext\""),
        Arguments.of("＝4+4", "'\\＝4+4"),
        Arguments.of("'\\＝5", "'\\'\\＝5"),
        Arguments.of("'\\=6", "'\\=6"),
        // Preview 14 has written these cells too.
        Arguments.of("'\n=7", "\"'\n=7\""),
        Arguments.of("'＠a", "'＠a"));
  }

  @Test
  void csvRejectsRowsThatDoNotMatchTheHeader() {
    assertThatThrownBy(() -> read("key,value,\na,1,5".getBytes(UTF_8), RecordFormat.CSV))
        .hasMessageStartingWith("line 2: column 3 has data");
    assertThatThrownBy(() -> read("value,key\n1,".getBytes(UTF_8), RecordFormat.CSV))
        .hasMessageStartingWith("line 2: the key is empty");
  }

  @ParameterizedTest
  @CsvSource({
    "CSV,id;name,looks like a header",
    "TSV,id\tname\tremarks,looks like a header",
    "TSV,key\tvalue,looks like a header",
    "TSV,'Prices\t\r\nKey\tValue\r\n',looks like a header",
    "CSV,k;ü,not valid UTF-8",
    "TSV,'k\tü\r\n',not valid UTF-8",
    "TSV,'\"a\"\t1\r\n',in quotes"
  })
  void doubtfulLineIsRejectedUnlessTheUserHasChosenTheFormat(
      RecordFormat format, String text, String cause) throws IOException {
    byte[] file = text.getBytes(ISO_8859_1);
    assertThatThrownBy(() -> read(file, format))
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll(cause, "--format");

    List<String> warnings = new ArrayList<>();
    assertThat(read(RecordReader.of(new ByteArrayInputStream(file), format, true, warnings::add)))
        .hasSize((int) text.lines().count());
    assertThat(warnings).singleElement().asString().contains(cause);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "JSON|{\"key\":\"a\",\"value\":\"1\",\"ttl\":60}",
        "JSON|{\"Expires_At\":\"2040\",\"key\":\"a\",\"value\":\"1\"}",
        "CSV|'key,value,TTL\na,1,60'"
      })
  void expiryThatWouldBeIgnoredIsRejected(RecordFormat format, String text) throws IOException {
    assertThatThrownBy(() -> read(text.getBytes(UTF_8), format))
        .hasMessageContaining("would never expire");
    assertThat(read(text.replace("60", "-1").replace("\"2040\"", "null").getBytes(UTF_8), format))
        .containsExactly(new FileRecord(utf8("a"), utf8("1")));
  }

  @Test
  void onlyAFileWithTheHeaderOfADumpLosesTheApostropheBeforeAFormula() throws IOException {
    assertThat(read("key,value\na,'=1\nb,'tis\nc,'-5".getBytes(UTF_8), RecordFormat.CSV))
        .extracting(record -> record.value().toUtf8())
        .containsExactly("=1", "'tis", "'-5");
    assertThat(read("a,'tis\nb,'-5".getBytes(UTF_8), RecordFormat.CSV))
        .extracting(record -> record.value().toUtf8())
        .containsExactly("'tis", "'-5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"phone,'+49 30\n", "key;value\r\nphone;'+49 30\r\n"})
  void partOfADumpStopsALoadUnlessTheUserHasChosenTheFormat(String text) throws IOException {
    byte[] file = text.getBytes(UTF_8);
    assertThatThrownBy(() -> read(file, RecordFormat.CSV))
        .hasMessageContainingAll("apostrophe", "key,value", "--format csv");
    assertThat(
            read(RecordReader.of(new ByteArrayInputStream(file), RecordFormat.CSV, true, _ -> {})))
        .containsExactly(new FileRecord(utf8("phone"), utf8("'+49 30")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a,\"Heroes\nb,Low\nc,\"Lodger\"\n", "a,\"Heroes\" live\n"})
  void strayQuoteStopsALoadAtItsLine(String rows) {
    assertThatThrownBy(() -> read(("key,value\n" + rows).getBytes(UTF_8), RecordFormat.CSV))
        .hasMessageContainingAll("line 2", "quote");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "JSON|{\"key\":\"a\",\"value\":\"1\",\"expired\":true}",
        "CSV|'key,value,card_expiry\na,1,12/30'"
      })
  void fieldThatIsNotTheExpiryOfItsEntryIsIgnored(RecordFormat format, String text)
      throws IOException {
    assertThat(read(text.getBytes(UTF_8), format))
        .containsExactly(new FileRecord(utf8("a"), utf8("1")));
  }
}
