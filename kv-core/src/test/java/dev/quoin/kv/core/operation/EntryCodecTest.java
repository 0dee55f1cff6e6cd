package dev.quoin.kv.core.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.tck.Seeds;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class EntryCodecTest {
  private static final List<Submission> COMMANDS =
      List.of(
          Submission.of(put("k", Bytes.utf8("v"), Condition.ALWAYS)),
          new Submission(5, 2, 1, put("a", Bytes.EMPTY, Condition.ABSENT)),
          Submission.of(new Command.RegisterSession(5)));

  private static Bytes encode(long timestamp, List<Submission> commands) {
    return EntryCodec.encode(timestamp, commands, 0, false);
  }

  private static Operation put(String key, Bytes value, Condition condition) {
    return new PutOperation(1, Bytes.utf8(key), value, condition, 0);
  }

  @Test
  void encodingOfALogEntryWithSeveralWritesMatchesGoldenBytes() {
    List<Submission> writes =
        List.of(
            new Submission(5, 9, 7, put("k", Bytes.utf8("v"), Condition.ALWAYS)),
            new Submission(5, 8, 6, new DeleteOperation(1, Bytes.utf8("k"), Condition.ALWAYS)));
    assertThat(HexFormat.of().formatHex(EntryCodec.encode(1, writes, 0, true).toByteArray()))
        .isEqualTo(
            "01"
                + "0000000000000001"
                + "00000001"
                + "00000016"
                + "010018"
                + "0506"
                + "0301"
                + "0101016b01760000"
                + "0200"
                + "0201016b00");
  }

  @Test
  void combinedLogEntryPreservesEveryWriteAndItsSession() {
    SplittableRandom random = new SplittableRandom(Seeds.next("combined writes"));
    for (int round = 0; round < 500; round++) {
      List<Submission> commands = new ArrayList<>();
      for (int i = random.nextInt(40); i > 0; i--) {
        long session = -random.nextInt(2);
        long acknowledged = session == 0 ? 0 : random.nextLong(1L << random.nextInt(1, 62));
        long sequence = session == 0 ? 0 : acknowledged + 1 + random.nextInt(1024);
        Command command =
            switch (random.nextInt(8)) {
              case 0 -> new Command.RegisterSession(5);
              case 1 -> new DeleteOperation(2, Bytes.utf8("d" + i), Condition.ABSENT);
              default ->
                  put("k" + i, Bytes.copyOf(new byte[random.nextInt(300)]), Condition.ALWAYS);
            };
        commands.add(new Submission(session, sequence, acknowledged, command));
      }
      Bytes entry = EntryCodec.encode(1, commands, random.nextInt(5_000), true);
      assertThat(EntryCodec.decode(1, entry).submissions()).isEqualTo(commands);

      byte[] damaged = entry.toByteArray();
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      try {
        EntryCodec.decode(1, UnsafeBytes.wrap(damaged));
      } catch (KvException e) {
        assertThat(e.code()).isIn(ErrorCode.DAMAGED, ErrorCode.FORMAT_TOO_NEW);
      }
    }
  }

  @Test
  void logEntryRoundTripsThroughItsCodec() {
    assertThat(EntryCodec.decode(9, encode(77, COMMANDS)))
        .isEqualTo(new LogEntry(9, 77, COMMANDS, encode(77, COMMANDS)));
    assertThat(EntryCodec.decode(1, encode(-1, List.of())))
        .isEqualTo(new LogEntry(1, -1, List.of(), encode(-1, List.of())));
  }

  /** Log entries written by any release must stay readable. */
  @Test
  void logEntryEncodingMatchesGoldenBytes() {
    Bytes entry = encode(0x0102030405060708L, COMMANDS.subList(0, 1));
    assertThat(HexFormat.of().formatHex(entry.toByteArray()))
        .isEqualTo(
            "01" + "0102030405060708" + "00000001" + "0000000a" + "0100" + "0101016b01760000");
  }

  @Test
  void corruptLogEntryErrorNamesTheIndexAndTheFault() {
    Bytes entry = encode(1, COMMANDS);
    assertDamaged(entry.slice(0, 12), "12 bytes (expected: >= 13)");
    assertDamaged(entry.slice(0, entry.length() - 1), "command 2 of 3 extends past the end");
    assertDamaged(entry.slice(0, 15), "command 0 of 3 extends past the end");
    assertDamaged(entry.concat(Bytes.utf8("x")), "1 unexpected bytes follow");
    byte[] negative = entry.toByteArray();
    negative[9] = (byte) 0x80;
    assertDamaged(UnsafeBytes.wrap(negative), "command count: -2147483645 (expected: 0 to 4096)");
    byte[] kind = entry.toByteArray();
    kind[19] = 99;
    assertDamaged(UnsafeBytes.wrap(kind), "cannot decode command 0: malformed command");
    byte[] newer = entry.toByteArray();
    newer[0] = 2;
    assertThatThrownBy(() -> EntryCodec.decode(4, UnsafeBytes.wrap(newer)))
        .hasMessage("log entry 4: format 2 (expected: 1)")
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FORMAT_TOO_NEW));
  }

  private static void assertDamaged(Bytes entry, String message) {
    assertThatThrownBy(() -> EntryCodec.decode(4, entry))
        .hasMessageStartingWith("log entry 4")
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DAMAGED));
  }

  @Test
  void logEntryCodecRoundTripsOrRejectsFuzzedInput() {
    long seed = Seeds.next("fuzzed entries");
    SplittableRandom random = new SplittableRandom(seed);
    Bytes valid = encode(1, COMMANDS);
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = valid.slice(0, random.nextInt(valid.length() + 1)).toByteArray();
      for (int n = random.nextInt(4); n > 0 && bytes.length > 0; n--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      try {
        LogEntry entry = EntryCodec.decode(1, UnsafeBytes.wrap(bytes));
        assertThat(encode(entry.timestamp(), entry.submissions()).toByteArray()).isEqualTo(bytes);
      } catch (KvException e) {
        assertThat(e.code()).isIn(ErrorCode.DAMAGED, ErrorCode.FORMAT_TOO_NEW);
      }
    }
  }

  @Test
  void commandsFitIntoALogEntryUpToItsSizeAndCountLimits() {
    assertThat(EntryCodec.fits(0, 0, EntryCodec.MAX_COMMAND_BYTES)).isTrue();
    assertThat(EntryCodec.fits(1, 100, EntryCodec.MAX_ENTRY_BYTES)).isFalse();
    assertThat(EntryCodec.fits(EntryCodec.MAX_COMMANDS, 0, 1)).isFalse();
    List<Submission> commands = new ArrayList<>();
    Submission command = Submission.of(put("k", Bytes.copyOf(new byte[100_000]), Condition.ALWAYS));
    int length = CommandCodec.encode(command).length();
    long bytes = 0;
    while (EntryCodec.fits(commands.size(), bytes, length)) {
      commands.add(command);
      bytes += length;
    }
    assertThat(encode(1, commands).length())
        .isBetween(EntryCodec.MAX_ENTRY_BYTES - 100_100, EntryCodec.MAX_ENTRY_BYTES);
  }
}
