package dev.quoin.kv.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.tck.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Passes arbitrary keys and values through each format. */
class RecordFormatsPropertyTest {
  /** One character for each byte. */
  private static final List<String> PIECES =
      List.of(
          "key",
          "value",
          "id",
          "sep=",
          ",",
          ";",
          "|",
          "\t",
          "\r",
          "\n",
          " ",
          "\"",
          "'",
          "=",
          "-",
          "+",
          "@",
          "#",
          "\\",
          "5",
          "1.5",
          "a",
          "\0",
          "\u00c3\u00a9",
          "\u00ef\u00bb\u00bf",
          "\u00ff\u00fe",
          "\u00c2\u0085",
          "\u00c2\u00a0");

  @ParameterizedTest
  @EnumSource
  void recordsLoadBackByteForByteUnlessTheDumpRefuses(RecordFormat format) throws IOException {
    SplittableRandom random = new SplittableRandom(Seeds.next("records in " + format));
    int loaded = 0;
    for (int round = 0; round < 3_000; round++) {
      boolean isChosen = random.nextBoolean();
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      RecordWriter writer = new RecordWriter(file, format, isChosen);
      List<FileRecord> written = new ArrayList<>();
      for (int left = 1 + random.nextInt(4); left > 0; left--) {
        Expiry expiry =
            random.nextInt(10) > 0
                ? Expiry.NEVER
                : Expiry.at(Instant.ofEpochMilli(random.nextLong(1, 1L << 45)));
        FileRecord record = new FileRecord(field(random, 1), field(random, 0), expiry);
        try {
          writer.write(record);
          written.add(
              isChosen && format != RecordFormat.JSON
                  ? new FileRecord(record.key(), record.value())
                  : record);
        } catch (UsageException refusal) {
          assertThat(format).isNotEqualTo(RecordFormat.JSON);
          assertThat(refusal).hasMessageContaining("--format json");
        }
      }
      RecordReader reader =
          RecordReader.of(
              new ByteArrayInputStream(file.toByteArray()), format, isChosen, warning -> {});
      for (FileRecord record : written) {
        assertThat(reader.next()).as("round %s: %s", round, written).isEqualTo(record);
        loaded++;
      }
      assertThat(reader.next()).isNull();
    }
    assertThat(loaded).isGreaterThan(3_000);
  }

  private static Bytes field(SplittableRandom random, int minPieces) {
    StringBuilder field = new StringBuilder();
    for (int left = random.nextInt(minPieces, 4); left > 0; left--) {
      field.append(
          random.nextInt(20) == 0
              ? Character.toString(random.nextInt(256))
              : PIECES.get(random.nextInt(PIECES.size())));
    }
    return Bytes.copyOf(field.toString().getBytes(ISO_8859_1));
  }
}
