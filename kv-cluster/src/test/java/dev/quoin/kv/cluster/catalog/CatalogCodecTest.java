package dev.quoin.kv.cluster.catalog;

import static dev.quoin.kv.tck.internal.FailureAssertions.assertThrown;
import static dev.quoin.kv.tck.internal.Hex.bytes;
import static dev.quoin.kv.tck.internal.Hex.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.Bootstrap;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CancelMove;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CancelSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreateKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreatePool;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DrainNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.EndSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.FinishSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.cluster.catalog.CatalogCommand.JudgeQuota;
import dev.quoin.kv.cluster.catalog.CatalogCommand.NewNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RaiseFeatureLevel;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RecoverGroup;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RecreateGroup;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RegisterNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RemoveNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RenewSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.ResumeMoves;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetCapacity;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetLost;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetMaintenance;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetQuota;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetZone;
import dev.quoin.kv.cluster.catalog.CatalogCommand.StartMove;
import dev.quoin.kv.cluster.catalog.CatalogCommand.StartSplit;
import dev.quoin.kv.cluster.catalog.CatalogState.Stage;
import dev.quoin.kv.cluster.placement.Move;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.Seeds;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatalogCodecTest {
  private static final Map<String, Endpoint> AT = Map.of("w", new Endpoint("h", 80));
  private static final String N = "016e";
  private static final String AT_HEX = "01" + "0177" + "0168" + "50";

  private static Map<String, CatalogCommand> commands() {
    CreatePool pool = new CreatePool("n", "e", List.of(List.of("n#1"), List.of("n#1")));
    String poolHex = N + "0165" + "02" + "01036e2331" + "01036e2331";
    CreateKeyspace keyspace = new CreateKeyspace("n", "p", RouteRule.prefix(8), 480, 16 << 20);
    String keyspaceHex = N + "0170" + "087072656669783a38" + "e003" + "80808008";
    Map<String, CatalogCommand> golden = new LinkedHashMap<>();
    golden.put(
        "0101" + "0163" + "01" + N + "0907" + AT_HEX + "01036e2331" + poolHex + keyspaceHex,
        new Bootstrap("c", List.of(new NewNode("n", 9, 7, AT)), List.of("n#1"), pool, keyspace));
    golden.put(
        "0102" + N + "03" + "ffffffffffffffffff01" + "02" + AT_HEX,
        new RegisterNode("n", 3, -1, 2, AT));
    golden.put("0103" + N, new AdmitNode("n"));
    golden.put("0104" + N + "01", new DrainNode("n", true));
    golden.put("0104" + N + "00", new DrainNode("n", false));
    golden.put("0105" + N, new RemoveNode("n"));
    golden.put("0106" + poolHex, pool);
    golden.put("010d" + poolHex, new CreatePool("n", "e", pool.shards(), PoolMode.EVENTUAL));
    golden.put("0107" + keyspaceHex, keyspace);
    golden.put("0108" + N, new DropKeyspace("n"));
    golden.put("0109" + "05" + "0161" + "0162", new StartMove(new Move(5, "a", "b")));
    golden.put("0109" + "05" + "0161" + "00", new StartMove(new Move(5, "a", null)));
    golden.put("0109" + "05" + "00" + "0162", new StartMove(new Move(5, null, "b")));
    golden.put("010a" + "05" + "01", new FinishStep(5, Stage.ADDING));
    golden.put("010a" + "05" + "02", new FinishStep(5, Stage.REMOVING));
    golden.put("010b" + "05", new AbandonMove(5));
    golden.put("010c" + "05", new RaiseFeatureLevel(5));
    golden.put(
        "010e" + "05" + keyspaceHex,
        new CreateKeyspace("n", "p", keyspace.rule(), 480, 16 << 20, 5));
    golden.put("010f" + "05" + poolHex, new CreatePool("n", "e", pool.shards(), PoolMode.RAFT, 5));
    golden.put("0110" + N + "017a", new SetZone("n", "z"));
    golden.put("0111" + N + "01", new SetLost("n", true));
    golden.put("0112" + N + "01", new SetMaintenance("n", true));
    golden.put("0113" + "05", new CancelMove(5));
    golden.put("0114", new ResumeMoves());
    golden.put("0115" + N + "ac02", new SetQuota("n", 300));
    golden.put("0116" + "07" + "ac02" + "01", new JudgeQuota(7, 300, true));
    golden.put(
        "0117" + N + "02" + "01036e2331" + "01036e2331" + "09" + "ac02",
        new StartSplit("n", pool.shards(), 9, 300));
    golden.put("0118" + "05", new RenewSplit(5));
    golden.put("0119" + "05" + "02" + "010304", new FinishSplit(5, 2, Map.of(3L, 4L)));
    golden.put("011a" + N, new CancelSplit("n"));
    golden.put("011b" + "05" + "02", new EndSplit(5, Split.Stage.RETIRING));
    golden.put("011c" + "05" + N + "01016d", new RecoverGroup(5, "n", List.of("m")));
    golden.put("011f" + N + "07", new CatalogCommand.DropKeyspace("n", 7));
    golden.put("0120" + N + "8020" + "00", new CatalogCommand.RaiseLimits("n", 4096, 0));
    golden.put("011d" + N + "07" + "ac02", new SetCapacity("n", new Capacity(7, 300)));
    golden.put("011e" + "05" + N + "01016d", new RecreateGroup(5, "n", List.of("m")));
    return golden;
  }

  @Test
  void commandsEncodeToGoldenBytesAndBack() {
    commands()
        .forEach((golden, command) -> {
          assertThat(hex(command.encode())).isEqualTo(golden);
          assertThat(CatalogCommand.decode(bytes(golden))).isEqualTo(command);
        });
  }

  @Test
  void everyKindOfCommandHasARowAndGoldenBytes() {
    assertThat(CommandKinds.ENCODINGS.withoutRow()).isEmpty();
    Set<Integer> numbers =
        commands().keySet().stream()
            .map(hex -> HexFormat.fromHexDigits(hex, 2, 4))
            .collect(Collectors.toSet());
    assertThat(numbers)
        .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, 32).boxed().toList());
  }

  @Test
  void catalogCommandResultsEncodeToGoldenBytesAndBack() {
    Map<CatalogResult, String> golden = new LinkedHashMap<>();
    golden.put(new CatalogResult.Accepted(300, 2), "0100" + "ac02" + "02");
    for (Refusal reason : Refusal.values()) {
      golden.put(
          new CatalogResult.Refused(reason, "m"),
          "01" + HexFormat.of().toHexDigits((byte) reason.number()) + "016d");
    }
    golden.forEach((result, hex) -> {
      assertThat(hex(result.encode())).isEqualTo(hex);
      assertThat(CatalogResult.decode(bytes(hex))).isEqualTo(result);
    });
    assertThat(List.of(Refusal.values()).stream().map(Refusal::number))
        .containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
    CatalogResult truncated = new CatalogResult.Refused(Refusal.INVALID, "x".repeat(5000));
    assertThat(CatalogResult.decode(truncated.encode()))
        .isEqualTo(new CatalogResult.Refused(Refusal.INVALID, "x".repeat(4096)));
  }

  /** Returns a catalog that uses every field, with a move in progress. */
  private static Catalog populated() {
    Catalog catalog = new Catalog();
    catalog.apply(
        3,
        new Bootstrap(
                "c",
                List.of(new NewNode("n", 8, 1, AT), new NewNode("m", 9, 1, Map.of())),
                List.of("n#1"),
                new CreatePool("p", "e", List.of(List.of("n#1"))),
                new CreateKeyspace("k", "p", RouteRule.single(), 1, 2))
            .encode());
    catalog.apply(4, new StartMove(new Move(1, "m#1", "n#1")).encode());
    return catalog;
  }

  @Test
  void snapshotEncodesToGoldenBytesAndRestores() {
    String golden =
        ("01" + "04" + "0163" + "02" + "01")
            + ("02" + "016d" + "01" + "09" + "02" + "01" + "00")
            + ("016e" + "01" + "08" + "02" + "01" + AT_HEX)
            + ("02" + "07636174616c6f67" + "00" + "01" + "00" + "0170" + "0165" + "01" + "01")
            + ("02" + "00" + "07636174616c6f67" + "01036e2331" + "01036e2331" + "00")
            + ("01" + "0170" + "01036e2331" + "01036e2331" + "00")
            + ("01" + "016b" + "01" + "0170" + "0673696e676c65" + "01" + "02")
            + ("01" + "01" + "01" + "01" + "036d2331" + "036e2331" + "02");
    Catalog catalog = populated();
    assertThat(hex(catalog.snapshot())).isEqualTo(golden);
    Catalog other = Samples.catalog();
    other.restore(bytes(golden));
    assertThat(other.state()).isEqualTo(catalog.state());
    assertThat(other.appliedIndex()).isEqualTo(4);
    other.restore(new Catalog().snapshot());
    assertThat(other.state()).isEqualTo(CatalogState.EMPTY);
  }

  @Test
  void catalogSnapshotEncodesEventuallyConsistentPoolsInATrailingField() {
    Catalog catalog = populated();
    String before = hex(catalog.snapshot());
    catalog.apply(5, new RaiseFeatureLevel(1).encode());
    assertThat(
            CatalogResult.decode(
                    catalog.apply(
                        6,
                        new CreatePool("q", "e", List.of(List.of("n#1")), PoolMode.EVENTUAL)
                            .encode()))
                .toString())
        .contains("FEATURE_LEVEL");
    Catalog other = Samples.catalog();
    other.restore(bytes(before + "01" + "0170"));
    assertThat(other.state().pools().get("p").mode()).isEqualTo(PoolMode.EVENTUAL);
    assertThat(hex(other.snapshot())).isEqualTo(before + "01" + "0170");
  }

  @ParameterizedTest
  @CsvSource({
    "'', unexpected end of input",
    "0001, format: 0",
    "0100, kind: 0 (expected: 1 to 32)",
    "0121, kind: 33 (expected: 1 to 32)",
    "0103016e00, 1 unexpected trailing bytes",
    "0104016e02, force: 2 (expected: 0 to 1)",
    "01090500" + "00, a move adds and removes the same node \"\"",
    "010905" + "01610161, a move adds and removes the same node \"a\"",
    "010a0503, stage: 3 (expected: 1 to 2)",
    "010c8080808008, feature level: 2147483648",
    "0102016e0001017f, endpoints: 127 (expected: 0 to 1)",
    "0102016e000101" + "02" + "017701680101770168" + "01, \"w\" is out of order after \"w\"",
    "0102016e000101" + "01" + "00" + "016801, \"\" is out of order after \"\"",
    "0102016e000101" + "01" + "0177" + "00" + "01, endpoint: :1",
    "0107" + "016e0170" + "0178" + "0101, route: x",
  })
  void catalogCommandDecoderRejectsMalformedBytes(String hex, String why) {
    assertThrown(ErrorCode.INVALID_ARGUMENT, () -> CatalogCommand.decode(bytes(hex)), why);
  }

  @Test
  void malformedResultsAndSnapshotsAreRejected() {
    assertThatThrownBy(() -> CatalogResult.decode(bytes("010c016d")))
        .hasMessageContaining("kind: 12 (expected: 0 to 11)");
    assertThatThrownBy(() -> CatalogResult.decode(bytes("0200")))
        .hasMessage("catalog result has format 2 (expected: <= 1)");
    Catalog catalog = populated();
    CatalogState before = catalog.state();
    String good = hex(catalog.snapshot());
    String[][] wrong = {
      {good.replace("016d0109", "017a0109"), "\"n\" is out of order after \"z\""},
      {good.replace("01700165" + "0101", "01700165" + "0107"), "unknown group among [7]"},
      {good.replace("0102" + "0007", "0102" + "0107"), "group 1 is out of order after group 1"},
      {good + "00", "eventual pools: [] (expected: some of [catalog, p], in order)"},
      {good + "01" + "0171", "eventual pools: [q]"},
      {good + "01" + "0170" + "00", "stage: 0 (expected: 1 to 2)"},
      {"04" + good.substring(2), "catalog snapshot has format 4"},
    };
    for (String[] damaged : wrong) {
      assertThat(damaged[0]).isNotEqualTo(good);
      assertThatThrownBy(() -> catalog.restore(bytes(damaged[0]))).hasMessageContaining(damaged[1]);
      assertThat(catalog.state()).isSameAs(before);
    }
  }

  @Test
  void mutatedCommandsAndSnapshotsRoundTripOrAreRejected() {
    long seed = Seeds.next("mutated catalog messages");
    SplittableRandom random = new SplittableRandom(seed);
    List<Bytes> commands = new ArrayList<>();
    commands().values().forEach(command -> commands.add(command.encode()));
    Bytes snapshot = populated().snapshot();
    for (int i = 0; i < 20_000; i++) {
      Bytes command = commands.get(random.nextInt(commands.size()));
      fuzz(seed, mutate(command, random), in -> CatalogCommand.decode(in).encode());
      fuzz(
          seed,
          mutate(snapshot, random),
          in -> {
            Catalog catalog = new Catalog();
            catalog.restore(in);
            return catalog.snapshot();
          });
    }
  }

  private static Bytes mutate(Bytes sample, SplittableRandom random) {
    byte[] input = sample.toByteArray();
    for (int n = random.nextInt(4); n >= 0; n--) {
      input[random.nextInt(input.length)] = (byte) random.nextInt();
    }
    return Bytes.copyOf(input, 0, input.length - random.nextInt(2) * random.nextInt(input.length));
  }

  private static void fuzz(long seed, Bytes input, UnaryOperator<Bytes> roundTrip) {
    try {
      Bytes again = roundTrip.apply(input);
      if (!again.equals(input)) {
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
}
