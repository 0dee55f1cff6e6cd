package dev.quoin.kv.core.operation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.Failures;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class CodecTest {
  private static final Bytes K = utf8("k");
  private static final Bytes V = utf8("vv");
  private static final KeyRange FROM_K = KeyRange.atLeast(K);
  private static final Condition AT = new Condition.VersionIs(new Version(300, 2));

  private static final TransactionId ID = new TransactionId(9, -1);
  private static final List<Precondition> CHECKS =
      List.of(
          new Precondition.OfEntry(7, K, AT, false),
          new Precondition.OfRange(7, KeyRange.of(K, V), 2, 5, true));
  private static final List<Operation> STEPS =
      List.of(new ReadOperation(7, K), new IncrementOperation(8, K, 1));
  private static final Result.Transacted TRANSACTED =
      new Result.Transacted(
          -1,
          List.of(new Result.Found(null), new Result.Found(new Entry(K, V, new Version(5, 4)))));

  private static Map<String, Submission> submissions() {
    Map<String, Submission> golden = new LinkedHashMap<>();
    golden.put("0100" + "0107016b0276760000", of(new PutOperation(7, K, V, Condition.ALWAYS, 0)));
    golden.put(
        "0100" + "0107016b00" + "02ac0202" + "8001",
        of(new PutOperation(7, K, Bytes.EMPTY, AT, 128)));
    golden.put("0100" + "0207016b01", of(new DeleteOperation(7, K, Condition.ABSENT)));
    golden.put("0100" + "03070000" + "01", of(new DeleteRangeOperation(7, KeyRange.all(), 1)));
    golden.put(
        "0100" + "0307026b037676" + "8020",
        of(new DeleteRangeOperation(7, KeyRange.of(K, V), 4096)));
    golden.put(
        "0100" + "0407" + "03" + "016b037676" + "016b00" + "016b01",
        of(
            new BatchOperation(
                7, Batch.builder().put(K, V).delete(K).put(K, Bytes.EMPTY).build().writes())));
    golden.put(
        "0100" + "1907" + "01" + "016b037676" + "e807",
        expiring(Expiry.at(Instant.ofEpochSecond(1))));
    golden.put("0100" + "05ffffffffffffffffff01", of(new Command.RegisterSession(-1)));
    golden.put("0100" + "06e807", of(new Command.ExpireSessions(1000)));
    golden.put("0100" + "0707016b" + "ffffffffffffffffff01", of(new IncrementOperation(7, K, -1)));
    golden.put("0100" + "0807016b027676" + "8001", of(new AppendOperation(7, K, V, 128)));
    golden.put(
        "0100" + "0907016b" + "8001" + "03" + "05",
        of(new ExpireOperation(7, K, 128, Edit.When.IF_LATER, 5)));
    golden.put(
        "0100" + "0c" + "01" + "0307016b" + "02" + "8001" + "01" + "00" + "00",
        of(
            new TransactOperation(
                List.of(new Precondition.OfCounter(7, K, 2, 128, true)), List.of(), List.of())));
    golden.put("0100" + "2407016b", of(new ReadExpiryOperation(7, K)));
    golden.put("0100" + "0a8001", of(new Command.RemoveExpired(128)));
    golden.put("0100" + "178001", of(new Command.Advance(128)));
    golden.put(
        "01" + "0a0503" + "0207016b00",
        new Submission(10, 5, 3, new DeleteOperation(7, K, Condition.ALWAYS)));
    golden.put(
        "01000c020007016b02ac0202000107026b03767602050102040b07016b05" + "0708016b0100",
        of(new TransactOperation(CHECKS, STEPS, List.of())));
    golden.put(
        "01000d09ffffffffffffffffff010c020007016b02ac0202000107026b03"
            + "767602050102040b07016b050708016b01",
        of(new Command.Prepare(ID, 12, CHECKS, STEPS, false)));
    golden.put(
        "01000e09ffffffffffffffffff01020304000002040b07016b050708016b" + "0102020105020105020001",
        of(
            new Command.Decide(
                ID,
                List.of(3L, 4L),
                -1,
                List.of(),
                STEPS,
                List.of(new Result.Done(), new Result.Done()),
                List.of(0, 1),
                0)));
    golden.put(
        "01001309ffffffffffffffffff010c0000",
        of(new Command.Prepare(ID, 12, List.of(), List.of(), true)));
    golden.put(
        "01001409ffffffffffffffffff0100000000000007",
        of(new Command.Decide(ID, List.of(), -1, List.of(), List.of(), List.of(), List.of(), 7)));
    golden.put(
        "0100220009ffffffffffffffffff010c01020500",
        of(
            new Command.Prepare(
                ID, 12, List.of(new Precondition.Before(5)), List.of(), PrepareMode.BOUNDED, 0)));
    golden.put(
        "0100220109ffffffffffffffffff010c0000",
        of(new Command.Prepare(ID, 12, List.of(), List.of(), PrepareMode.LOCK, 0)));
    golden.put(
        "0100220209ffffffffffffffffff010c000007",
        of(new Command.Prepare(ID, 12, List.of(), List.of(), PrepareMode.AS_OF, 7)));
    golden.put("01001d010161", of(new Command.RemoveStale(List.of(Bytes.utf8("a")))));
    golden.put(
        "01001e070101610902",
        of(new Command.Evict(7, List.of(new Evictor.Victim(Bytes.utf8("a"), new Version(9, 2))))));
    golden.put("0100210305", of(new Command.Purge(3, 5, true)));
    golden.put(
        "0100" + "20070000" + "01", of(new DeleteRangeOperation(7, KeyRange.all(), 1, true)));
    golden.put("0100150305", of(new Command.Purge(3, 5)));
    golden.put("01000f02", of(new Command.Decline(2)));
    golden.put("01001009ffffffffffffffffff01", of(new Command.Abort(ID)));
    golden.put("01001109ffffffffffffffffff0108", of(new Command.Resolve(ID, 8)));
    golden.put("01001209ffffffffffffffffff01", of(new Command.Forget(ID)));
    return golden;
  }

  private static Submission expiring(Expiry expiry) {
    return of(new BatchOperation(7, List.of(new Batch.Put(K, V, expiry))));
  }

  private static Submission of(Command command) {
    return Submission.of(command);
  }

  private static Map<String, Result> results() {
    Map<String, Result> golden = new LinkedHashMap<>();
    golden.put("0101ac0202", new Result.Written(new Version(300, 2)));
    golden.put("0101ffffffffffffffffff01ffffffff0f", new Result.Written(new Version(-1, -1)));
    golden.put("01020300", new Result.Deleted(3, false));
    golden.put("01020301", new Result.Deleted(3, true));
    golden.put("010300", new Result.ConditionFailed(null));
    golden.put("0103010504", new Result.ConditionFailed(new Version(5, 4)));
    golden.put("0104" + "020101" + "6d", refused(Outcome.NOT_APPLIED));
    golden.put("0104" + "020201" + "6d", refused(Outcome.IN_DOUBT));
    golden.put("0104" + "020301" + "6d", refused(Outcome.PARTIAL));
    golden.put("0105", new Result.Done());
    golden.put("0106030105" + "04", new Result.Updated(new Version(5, 4), 3));
    golden.put("01060000", new Result.Updated(null, 0));
    golden.put("01090002030107000a010701016b0276760504", TRANSACTED);
    golden.put(
        "010901010d010802ffffffffffffffffff01",
        new Result.Transacted(0, List.of(new Result.Measured(2, -1))));
    golden.put(
        "010b09ffffffffffffffffff01080002030107000a010701016b02767605" + "04",
        new Result.Decided(ID, 8, TRANSACTED));
    golden.put("010c", new Result.Aborted());
    golden.put("010f07000009", new Result.Prepared(7, new Result.Transacted(-1, List.of()), 9));
    golden.put("010d070000", new Result.Prepared(7, new Result.Transacted(-1, List.of())));
    golden.put("010a", new Result.Locked());
    golden.put("010700", new Result.Found(null));
    golden.put("01080209", new Result.Measured(2, 9));
    golden.put("010e" + "08016b0309", new Result.Filled(new CopyPage.Position(7, K, 3, 9)));
    return golden;
  }

  private static Map<String, Query> queries() {
    Map<String, Query> golden = new LinkedHashMap<>();
    golden.put("0101" + "07" + "016b", new Query.Get(7, K));
    golden.put("0102" + "07" + "02" + "016b" + "027676", new Query.GetAll(7, List.of(K, V)));
    golden.put("0103" + "07" + "0000" + "00" + "0a" + "64", page(Scan.all()));
    golden.put("0103" + "07" + "026b00" + "01" + "0a" + "64", page(Scan.range(FROM_K).reversed()));
    golden.put("0103" + "07" + "026b00" + "02" + "0a" + "64", page(Scan.range(FROM_K).keysOnly()));
    golden.put("0105" + "07" + "016b", new Query.GetExpiry(7, K));
    golden.put("0104" + "07" + "026b" + "037676", new Query.Count(7, KeyRange.of(K, V)));
    golden.put(
        "0106" + "07" + "026b" + "037676" + "0305" + "01" + "0a8001",
        new Query.ReadChanges(7, KeyRange.of(K, V), 3, 5, true, 10, 128));
    return golden;
  }

  private static Query page(Scan scan) {
    return new Query.ReadPage(7, scan.limit(10).pageBytes(100));
  }

  private static Result refused(Outcome outcome) {
    return new Result.Refused(ErrorCode.TOO_LARGE, outcome, "m");
  }

  private static String hex(Bytes bytes) {
    return HexFormat.of().formatHex(bytes.toByteArray());
  }

  private static Bytes bytes(String hex) {
    return Bytes.copyOf(HexFormat.of().parseHex(hex));
  }

  @Test
  void replicatedCommandEncodingMatchesGoldenBytes() {
    submissions()
        .forEach((golden, submission) -> {
          assertThat(hex(CommandCodec.encode(submission))).isEqualTo(golden);
          assertThat(CommandCodec.decode(bytes(golden))).isEqualTo(submission);
        });
  }

  @Test
  void commandResultEncodingMatchesGoldenBytes() {
    results()
        .forEach((golden, result) -> {
          assertThat(hex(ResultCodec.encode(result))).isEqualTo(golden);
          assertThat(ResultCodec.decode(bytes(golden))).isEqualTo(result);
        });
  }

  @Test
  void everyKindOfResultHasARowAndGoldenBytes() {
    assertThat(ResultCodec.KINDS.withoutRow()).isEmpty();
    assertThat(results().values())
        .<Class<?>>extracting(Object::getClass)
        .contains(Result.class.getPermittedSubclasses());
  }

  @Test
  void queryEncodingMatchesGoldenBytes() {
    queries()
        .forEach((golden, query) -> {
          assertThat(hex(QueryCodec.encode(query))).isEqualTo(golden);
          assertThat(QueryCodec.decode(bytes(golden)))
              .usingRecursiveComparison()
              .withEqualsForType(Bytes::equals, Bytes.class)
              .isEqualTo(query);
        });
  }

  /** A bound may be longer than any key, for example when a caller appends to a key. */
  @Test
  void encodingAKeyRangeTruncatesItsBoundsToTheMaxKeyLengthPlusOneByte() {
    Bytes longest = utf8("k".repeat(CommandCodec.MAX_KEY_BYTES));
    KeyRange wide = KeyRange.of(longest.concat(utf8("a".repeat(200))), longest.concat(utf8("b")));
    KeyRange cut = KeyRange.of(longest.concat(utf8("a")), longest.concat(utf8("b")));
    Submission written = of(new DeleteRangeOperation(7, wide, 1));
    assertThat(CommandCodec.decode(CommandCodec.encode(written)))
        .isEqualTo(of(new DeleteRangeOperation(7, cut, 1)));
    assertThat(QueryCodec.decode(QueryCodec.encode(new Query.Count(7, wide))))
        .isEqualTo(new Query.Count(7, cut));
  }

  @Test
  void batchCommandsWithExtremeExpiryTimesRoundTripThroughTheCodec() {
    for (Expiry expiry :
        List.of(
            Expiry.KEPT,
            Expiry.at(Instant.MIN),
            Expiry.at(Instant.ofEpochMilli(2)),
            Expiry.at(Instant.MAX),
            Expiry.after(Duration.ofNanos(1)),
            Expiry.after(Duration.ofSeconds(Long.MAX_VALUE)))) {
      Bytes encoded = CommandCodec.encode(expiring(expiry));
      assertThat(CommandCodec.encode(CommandCodec.decode(encoded))).isEqualTo(encoded);
    }
  }

  @Test
  void errorMessagesAreTruncatedTo4096BytesWhenEncoded() {
    Result.Refused refused =
        new Result.Refused(ErrorCode.INTERNAL, Outcome.IN_DOUBT, "x".repeat(10_000));
    Result decoded = ResultCodec.decode(ResultCodec.encode(refused));
    assertThat(decoded)
        .isEqualTo(new Result.Refused(ErrorCode.INTERNAL, Outcome.IN_DOUBT, "x".repeat(4096)));
  }

  @Test
  void newerCommandAndResultFormatsFailWithAFormatTooNewError() {
    assertThatThrownBy(() -> CommandCodec.decode(bytes("0200")))
        .hasMessage("command has format 2 (expected: <= 1)")
        .extracting(Failures::codeOf)
        .isEqualTo(ErrorCode.FORMAT_TOO_NEW);
    assertThatThrownBy(() -> ResultCodec.decode(bytes("0205")))
        .extracting(Failures::codeOf)
        .isEqualTo(ErrorCode.FORMAT_TOO_NEW);
  }

  @Test
  void decodersRejectMalformedInputAndNameTheFault() {
    Map<String, String> commands =
        Map.ofEntries(
            Map.entry("", "malformed command at byte 0: unexpected end of input"),
            Map.entry("0000", "format: 0"),
            Map.entry("010000", "unknown command type 0"),
            Map.entry("010018", "unknown command type 24"),
            Map.entry("01000200016b00", "keyspace: 0 (expected: 1 to 2147483645)"),
            Map.entry("010002070000", "empty key"),
            Map.entry("010002078120", "key of 4097 bytes (expected: <= 4096)"),
            Map.entry("01000207026b", "key of 2 bytes is truncated: only 1 bytes remain"),
            Map.entry("01000207016b03", "condition: 3"),
            Map.entry("01000207016b0000", "1 unexpected trailing bytes"),
            Map.entry("01000207016b020180808080" + "10", "ordinal: 4294967296"),
            Map.entry("0100" + "0107016b81808008", "value of 16777217 bytes"),
            Map.entry("0100" + "0907016b0005", "condition: 5"),
            Map.entry("0100" + "0affffffffffffffffff01", "time: -1"),
            Map.entry("0100" + "0307000000", "limit: 0"),
            Map.entry("0100" + "03070000818004", "limit: 65537"),
            Map.entry("0100" + "0407ffffff7f", "writes: 268435455 (expected: 0 to 1)"),
            Map.entry("0100" + "190700", "no write with an expiry"),
            Map.entry("0100" + "190701016b0100", "no write with an expiry"),
            Map.entry("0100" + "190701016b0102", "expiry 2 is out of range"),
            Map.entry("01000500", "session: 0"),
            Map.entry("0101000005016b00", "sequence 0, acknowledged 0"),
            Map.entry("010102ffffffffffffffffff01", "sequence 2, acknowledged -1"),
            Map.entry("01000680" + "00", "not in its shortest form"),
            Map.entry("010006ffffffffffffffffff02", "longer than 64 bits"),
            Map.entry("010006ffffffffffffffffffff01", "longer than 64 bits"));
    commands.forEach((hex, message) -> assertRejected(CommandCodec::decode, hex, message));
    Map<String, String> results =
        Map.of(
            "00",
            "format: 0",
            "01090001" + "0401090000",
            "result type: 9 cannot be nested",
            "0110",
            "malformed result at byte 2: result type: 16 (expected: 1 to 15)",
            "010203" + "02",
            "more: 2 (expected: 0 to 1)",
            "0102ffffffffffffffffff0100",
            "count: -1",
            "0104630100",
            "unknown error code 99",
            "0104020400",
            "outcome: 4",
            "010500",
            "1 unexpected trailing bytes");
    results.forEach((hex, message) -> assertRejected(ResultCodec::decode, hex, message));
    Map<String, String> queries =
        Map.of(
            "010007",
            "query type: 0 (expected: 1 to 16)",
            "0107070000000a03",
            "keyspace: 7 (expected: none",
            "010100016b",
            "keyspace: 0",
            "010207ffffff7f",
            "keys: 268435455 (expected: 0 to 4)",
            "0103070000100a64",
            "flags: 16 (expected: 0 to 15)",
            "010307000000ffffffffffffffffff0164",
            "limit: -1",
            "0103070000000a00",
            "page: 0");
    queries.forEach((hex, message) -> assertRejected(QueryCodec::decode, hex, message));
  }

  private static void assertRejected(Function<Bytes, ?> decode, String hex, String message) {
    assertThatThrownBy(() -> decode.apply(bytes(hex)))
        .as(hex)
        .hasMessageContaining(message)
        .extracting(Failures::codeOf)
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void commandResultAndQueryCodecsRoundTripOrRejectFuzzedInput() {
    long seed = Seeds.next("fuzzed commands, results and queries");
    SplittableRandom random = new SplittableRandom(seed);
    List<byte[]> commands =
        submissions().keySet().stream().map(h -> HexFormat.of().parseHex(h)).toList();
    List<byte[]> results =
        results().keySet().stream().map(h -> HexFormat.of().parseHex(h)).toList();
    List<byte[]> queries =
        queries().keySet().stream().map(h -> HexFormat.of().parseHex(h)).toList();
    for (int i = Seeds.rounds(100_000); i > 0; i--) {
      fuzz(seed, mutate(queries, random), in -> QueryCodec.encode(QueryCodec.decode(in)));
      fuzz(seed, mutate(commands, random), in -> CommandCodec.encode(CommandCodec.decode(in)));
      fuzz(seed, mutate(results, random), in -> ResultCodec.encode(ResultCodec.decode(in)));
    }
  }

  private static Bytes mutate(List<byte[]> samples, SplittableRandom random) {
    byte[] input = samples.get(random.nextInt(samples.size())).clone();
    for (int n = random.nextInt(4); n >= 0; n--) {
      input[random.nextInt(input.length)] = (byte) random.nextInt();
    }
    return Bytes.copyOf(input, 0, random.nextInt(input.length + 1));
  }

  private static void fuzz(long seed, Bytes input, Function<Bytes, Bytes> roundTrip) {
    try {
      Bytes again = roundTrip.apply(input);
      // An error message that is not valid UTF-8 does not round-trip.
      if (!again.toString().equals(input.toString()) && !hex(input).startsWith("0104")) {
        throw new AssertionError("seed " + seed + ": " + hex(input) + " became " + hex(again));
      }
    } catch (KvException e) {
      if (e.code() != ErrorCode.INVALID_ARGUMENT && e.code() != ErrorCode.FORMAT_TOO_NEW) {
        throw new AssertionError("seed " + seed + ": " + hex(input), e);
      }
    } catch (RuntimeException e) {
      throw new AssertionError("seed " + seed + ": " + hex(input), e);
    }
  }

  @Test
  void commandConstructorsRejectInvalidLimitsAndSequenceNumbers() {
    assertThatThrownBy(() -> new DeleteRangeOperation(1, KeyRange.all(), 0))
        .hasMessage("limit: 0 (expected: >= 1)");
    Command command = new Command.RegisterSession(1);
    for (long[] wrong : new long[][] {{0, 0}, {1, -1}, {1, 1}}) {
      assertThatThrownBy(() -> new Submission(9, wrong[0], wrong[1], command))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void commandThatCannotBeAppliedOrReadBackDoesNotDecode() {
    Command misplaced =
        new Command.Decide(
            new TransactionId(1, 1),
            List.of(),
            0,
            List.of(),
            List.of(new ReadOperation(1, Bytes.utf8("k"))),
            List.of(),
            List.of(0),
            0);
    for (Command command :
        List.of(
            misplaced,
            new Command.Decline(Integer.MAX_VALUE),
            new Command.Resolve(new TransactionId(1, 1), -1),
            new Command.Purge(CopyPage.Position.CHANGES, 1))) {
      Bytes encoded = CommandCodec.encode(Submission.of(command));
      assertThatThrownBy(() -> CommandCodec.decode(encoded)).isInstanceOf(KvException.class);
    }
  }
}
