package dev.quoin.kv.cluster.shard.log;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.tck.Seeds;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LogRecordTest {
  private static final LoggedEntry ENTRY = new LoggedEntry(300, 7, 2, utf8("abc"));
  private static final GroupState STATE =
      new GroupState(
          9,
          utf8("v"),
          null,
          utf8("m"),
          new SnapshotMetadata(300, 8, utf8("n"), List.of(utf8("c"), Bytes.EMPTY)),
          4,
          5);

  private static Map<String, LogRecord> goldens() {
    Map<String, LogRecord> goldens = new LinkedHashMap<>();
    goldens.put("01" + "05" + "ac02" + "07" + "02" + "616263", new LogRecord.Entry(5, ENTRY));
    goldens.put("02" + "05" + "ac02", new LogRecord.Truncation(5, 300));
    goldens.put(
        "03" + "05" + "09" + "0276" + "00" + "026d" + "ac02" + "08" + "016e" + "02" + "0163" + "00"
            + "04" + "05",
        new LogRecord.State(5, STATE));
    goldens.put("04" + "ffffffffffffffffff01", new LogRecord.Forgotten(-1));
    return goldens;
  }

  private static ByteBuffer encode(LogRecord record) {
    return switch (record) {
      case LogRecord.Entry entry -> LogRecord.entry(entry.group(), entry.entry());
      case LogRecord.Truncation truncation ->
          LogRecord.truncation(truncation.group(), truncation.from());
      case LogRecord.State state -> LogRecord.state(state.group(), state.state());
      default -> LogRecord.forgotten(record.group());
    };
  }

  @Test
  void logRecordsEncodeToGoldenBytesAndBack() {
    goldens()
        .forEach((golden, record) -> {
          Bytes bytes = Bytes.copyOf(encode(record));
          assertThat(HexFormat.of().formatHex(bytes.toByteArray())).isEqualTo(golden);
          assertThat(LogRecord.decode(bytes)).isEqualTo(record);
        });
  }

  @Test
  void mutatedLogRecordsRoundTripOrAreRejected() {
    SplittableRandom random = new SplittableRandom(Seeds.next("LogRecordTest"));
    List<String> goldens = List.copyOf(goldens().keySet());
    int decoded = 0;
    int refused = 0;
    for (int round = 0; round < 20_000; round++) {
      byte[] mutated = HexFormat.of().parseHex(goldens.get(round % goldens.size()));
      for (int changes = random.nextInt(3); changes >= 0; changes--) {
        mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
      }
      try {
        LogRecord record = LogRecord.decode(Bytes.copyOf(mutated));
        assertThat(Bytes.copyOf(encode(record))).isEqualTo(Bytes.copyOf(mutated));
        decoded++;
      } catch (KvException e) {
        assertThat(e.code()).isIn(ErrorCode.INVALID_ARGUMENT, ErrorCode.FORMAT_TOO_NEW);
        refused++;
      }
    }
    assertThat(decoded).isPositive();
    assertThat(refused).isPositive();
  }
}
