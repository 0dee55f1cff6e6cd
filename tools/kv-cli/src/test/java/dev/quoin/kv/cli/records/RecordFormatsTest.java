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
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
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
    RecordWriter writer = new RecordWriter(out, form);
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
        RecordWriter writer = new RecordWriter(out, RecordFormat.TSV);
        for (FileRecord record : records.subList(from, to)) {
          writer.write(record);
        }
        assertThat(read(out.toByteArray(), RecordFormat.TSV)).isEqualTo(records.subList(from, to));
      }
    }
  }

  @Test
  void jsonDumpFormatRoundTripsArbitraryBinaryKeysAndValues() throws IOException {
    SplittableRandom random = new SplittableRandom(11);
    List<FileRecord> records = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      byte[] key = new byte[1 + random.nextInt(20)];
      byte[] value = new byte[random.nextInt(200)];
      random.nextBytes(key);
      random.nextBytes(value);
      records.add(new FileRecord(Bytes.copyOf(key), Bytes.copyOf(value)));
    }
    records.add(new FileRecord(utf8("Zürich \"q\" \\ \n\t"), utf8("☃ 😀 \u0000")));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RecordWriter writer = new RecordWriter(out, RecordFormat.JSON);
    for (FileRecord record : records) {
      writer.write(record);
    }
    assertThat(out.toString(UTF_8).lines()).hasSize(records.size());
    assertThat(read(out.toByteArray(), RecordFormat.JSON)).isEqualTo(records);
  }

  @Test
  void tsvWriterRejectsTabInKeyAndLineFeedInValue() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RecordWriter writer = new RecordWriter(out, RecordFormat.TSV);
    assertThatThrownBy(() -> writer.write(new FileRecord(utf8("a\tb"), utf8("1"))))
        .hasMessageContaining("tab");
    assertThatThrownBy(() -> writer.write(new FileRecord(utf8("a"), utf8("1\n2"))))
        .hasMessageContaining("the value contains a line feed")
        .hasMessageContaining("--format json");
    assertThat(out.size()).isZero();
  }

  @Test
  void importFileReaderSkippingToASavedOffsetMatchesASequentialRead() throws IOException {
    StringBuilder file = new StringBuilder();
    for (int i = 0; i < 30_000; i++) {
      file.append("key-").append(i).append('\t').append("v".repeat(i % 40)).append('\n');
    }
    byte[] bytes = file.toString().getBytes(UTF_8);
    RecordReader first = new RecordReader(new ByteArrayInputStream(bytes), RecordFormat.TSV);
    for (int i = 0; i < 12_345; i++) {
      assertThat(first.next()).isNotNull();
    }
    RecordReader second = new RecordReader(new ByteArrayInputStream(bytes), RecordFormat.TSV);
    assertThat(second.skip(first.offset())).isTrue();
    assertThat(second.checksum()).isEqualTo(first.checksum());
    assertThat(second.next()).isEqualTo(first.next());
    assertThat(second.lines()).isEqualTo(12_346);
    RecordReader third = new RecordReader(new ByteArrayInputStream(bytes), RecordFormat.TSV);
    assertThat(third.skip(bytes.length + 1)).isFalse();
  }

  private static List<FileRecord> read(byte[] file, RecordFormat form) throws IOException {
    RecordReader reader = new RecordReader(new ByteArrayInputStream(file), form);
    List<FileRecord> records = new ArrayList<>();
    for (FileRecord record = reader.next(); record != null; record = reader.next()) {
      records.add(record);
    }
    return records;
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

  @Test
  void csvRejectsRowsThatDoNotMatchTheHeader() {
    assertThatThrownBy(() -> read("key,value,\na,1,5".getBytes(UTF_8), RecordFormat.CSV))
        .hasMessageStartingWith("line 2: column 3 has data");
    assertThatThrownBy(() -> read("value,key\n1,".getBytes(UTF_8), RecordFormat.CSV))
        .hasMessageStartingWith("line 2: the key is empty");
  }

  @ParameterizedTest
  @CsvSource({"CSV,id;name", "TSV,key\tvalue"})
  void csvRowThatLooksLikeAHeaderIsLoadedWithAWarning(RecordFormat format, String text)
      throws IOException {
    RecordReader reader = new RecordReader(new ByteArrayInputStream(text.getBytes(UTF_8)), format);
    assertThat(reader.next()).isNotNull();
    assertThat(reader.warning()).startsWith("line 1 looks like a header");
  }

  @Test
  void csvInAnotherEncodingIsLoadedWithAWarning() throws IOException {
    byte[] latin1 = {'k', ';', (byte) 0xFC};
    RecordReader reader = new RecordReader(new ByteArrayInputStream(latin1), RecordFormat.CSV);
    assertThat(reader.next()).isNotNull();
    assertThat(reader.warning()).startsWith("line 1 is not valid UTF-8");
  }
}
