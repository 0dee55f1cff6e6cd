package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.ClusterOperations.entries;
import static dev.quoin.kv.simulation.ClusterOperations.fill;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.Verdict;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.simulation.ClusterOperations;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Repairs that meet a second fault. Damage must stop no node, and a repair must destroy no write.
 */
@Tag("simulation")
class RebuildTest {
  private ClusterDriver cluster;
  private Operator operator;
  private Keyspace keyspace;
  private List<Entry> written;
  private boolean writes;

  private void start(int nodes, NodeLimits limits, Map<String, String> settings) {
    SimulationOptions options = SimulationOptions.defaults().nodes(nodes).shards(1);
    cluster =
        ClusterDriver.start(
            settings.isEmpty() ? options : options.settings(settings),
            limits,
            nodes,
            Seeds.next("a simulated cluster"));
    operator = new Operator(cluster);
    keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
    written = fill(keyspace, 10);
    cluster.run(Duration.ofSeconds(2));
    operator.awaitHealth();
  }

  private void start(int nodes) {
    start(nodes, NodeLimits.TIGHT, Map.of());
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private Cluster node(String name) {
    return Objects.requireNonNull(cluster.node(name).cluster());
  }

  private @Nullable ReplicaHealth health(String node) {
    return node(node).replicaHealth().get(operator.group());
  }

  private boolean hasFolder(String node, String folder) {
    return cluster.node(node).hasFile(Path.of("/" + node, folder));
  }

  @Test
  void replicaWithoutItsMarkerIsRebuilt() {
    start(3);
    String replica = "groups/" + operator.group();
    cluster.kill("n3");
    cluster.node("n3").deleteFile(Path.of("/n3", replica, "engine-1", EngineDirectory.MARK));
    cluster.restart("n3");

    cluster.until("n3 to find the damage", () -> health("n3") != null);
    cluster.until("n3 to be rebuilt", () -> health("n3") == null);
    cluster.kill("n1");

    assertThat(entries(keyspace)).isEqualTo(written);
  }

  @Test
  void replicaThatRestartsBeforeItsRebuildWaitsForTheIntactOne() {
    start(3);
    operator.makeLeader("n1");
    cluster.kill("n2");
    assertThat(cluster.node("n3").changeStored("value-7")).isPositive();
    keyspace.delete(utf8("key-7"));
    cluster.kill("n3");
    cluster.restart("n3");

    cluster.until("n3 to find the damage", () -> health("n3") == ReplicaHealth.DAMAGED);
    cluster.until("n3 to be rebuilt", () -> health("n3") == null);

    assertThat(fill(keyspace, 12)).hasSize(12);
  }

  @ParameterizedTest
  @EnumSource(names = {"DAMAGED", "IO_ERROR"})
  void soleReplicaThatCannotApplyAWriteIsParkedAndStaysReadable(ErrorCode code) {
    start(1);
    cluster
        .node("n1")
        .engines()
        .breakBlock(operator.keyspace(), KeyRange.single(utf8("key-7")), code);

    var failure = ClusterOperations.failure(() -> keyspace.append(utf8("key-7"), utf8("+")));
    cluster.kill("n1");
    cluster.restart("n1");
    cluster.until("n1 to find the damage again", () -> health("n1") == ReplicaHealth.DAMAGED);

    assertThat(failure.outcome()).isEqualTo(Outcome.IN_DOUBT);
    assertThat(keyspace.get(utf8("key-8"), ReadOptions.of(Consistency.EVENTUAL))).isPresent();
  }

  @Test
  void damagedLeaderHandsOverToANodeInMaintenanceIfTheThirdIsDown() {
    start(3);
    operator.makeLeader("n1");
    cluster.kill("n2");
    assertThat(cluster.node("n1").changeStored("value-7")).isPositive();

    keyspace.append(utf8("key-7"), utf8("+"));

    assertThat(node("n3").shard(operator.group()).leader()).isEqualTo("n3");
    cluster.until("n1 to be rebuilt", () -> health("n1") == null);
    assertThat(keyspace.get(utf8("key-7")).orElseThrow().value()).isEqualTo(utf8("value-7+"));
  }

  @Test
  void followerCatchesUpAlthoughItsCopyOutlastsTheEntriesThatRaftKeeps() {
    start(3, new NodeLimits(4 << 20, 20), Map.of("segment-bytes", "1048576"));
    operator.makeLeader("n1");
    cluster.kill("n3");
    putLargeValues();
    cluster.until(
        "the leader to release the entries that n3 lacks", () -> node("n1").logBytes() < 6 << 20);
    // Over this link, the copy takes as long as some hundred writes.
    cluster.world().links().set("n1", "n3", 0, Duration.ofMillis(300).toNanos());
    writes = true;
    write();
    cluster.restart("n3");
    Path spool = Path.of("/n3/groups/1/current-entries");
    cluster.until("n3 to collect entries", () -> cluster.node("n3").hasFile(spool));
    cluster.until("n3 to finish the copy", () -> hasFolder("n3", "groups/1/current"));
    cluster.world().links().set("n1", "n3", 0, 0);
    cluster.until("n3 to catch up", cluster.node("n3")::isReady);

    assertThat(hasFolder("n3", "groups/1/engine-2")).as("n3 runs on its first copy").isTrue();
    writes = false;
    operator.awaitEqualReplicas();
    assertThat(cluster.node("n3").hasFile(spool)).isFalse();
    putLargeValues();
    cluster.until("the leader to release its log", () -> node("n1").logBytes() < 6 << 20);
  }

  /** Writes 8 MiB. */
  private void putLargeValues() {
    for (int i = 0; i < 128; i++) {
      keyspace.put(utf8("large-" + i), Bytes.copyOf(new byte[64 << 10]));
    }
  }

  private void write() {
    if (writes) {
      var _ =
          keyspace
              .async()
              .put(utf8("busy"), utf8("1"))
              .whenComplete((version, failure) -> cluster.after(0, this::write));
    }
  }

  /** Leaves n1 without an entry, n3 with a copy of n1, and n2 with the only right replica. */
  private void copyAWrongReplica() {
    start(3);
    cluster.world().expectDifferences();
    assertThat(cluster.node("n1").engines().loseSilently(operator.keyspace(), utf8("key-7")))
        .isTrue();
    operator.makeLeader("n1");
    assertThat(cluster.node("n3").changeStored("value-8")).isPositive();
    operator.compare();
    cluster.until("n3 to find the damage", () -> health("n3") == ReplicaHealth.DAMAGED);
    operator.awaitHealth();
  }

  @Test
  void copyOfADifferingReplicaDoesNotOutvoteTheRightOneEvenAfterARestart() {
    copyAWrongReplica();
    cluster.losePower("n3");
    cluster.restart("n3");
    operator.awaitHealth();

    assertThat(operator.compare()).isEqualTo(Verdict.Kind.UNDECIDED);

    operator.rebuildAllFrom("n2");
    operator.awaitEqualReplicas();
    assertThat(entries(keyspace)).isEqualTo(written);
  }

  @Test
  void poolWithADisputedShardIsNotSplit() {
    copyAWrongReplica();
    assertThat(operator.compare()).isEqualTo(Verdict.Kind.UNDECIDED);

    assertThat(ClusterOperations.failure(() -> ClusterOperations.split(cluster)))
        .hasMessageContaining("while the replicas of group 1 differ");
  }

  @Test
  void returningNodeWhoseOldCopyFillsItsDiskRejectsNoWriteUntilItHasCaughtUp() {
    start(3);
    operator.makeLeader("n1");
    cluster.kill("n3");
    cluster.run(Duration.ofSeconds(5));
    fill(keyspace, 700);
    cluster.node("n3").resizeDisk(60L << 20);

    cluster.restart("n3");
    cluster.until("n1 to learn that n3 is full", () -> node("n1").fullness().containsKey("n3"));

    assertThat(node("n1").fullness().get("n3").disk().isFull()).isTrue();
    assertThat(health("n3")).isEqualTo(ReplicaHealth.CATCHING_UP);
    assertThat(keyspace.put(utf8("new"), utf8("value"))).isNotNull();
  }

  @Test
  void disputedReplicaIsKeptWhenASnapshotReplacesIt() {
    copyAWrongReplica();
    assertThat(operator.compare()).isEqualTo(Verdict.Kind.UNDECIDED);
    cluster.kill("n2");
    for (int i = 0; i < 300; i++) {
      keyspace.put(utf8("filler"), Bytes.copyOf(new byte[2_000]));
    }
    cluster.run(Duration.ofSeconds(40));

    cluster.restart("n2");
    operator.awaitEqualReplicas();

    assertThat(hasFolder("n2", "kept/group-1-1")).isTrue();
  }

  @Test
  void formerReplicasStayUntilTheRecoveredShardHasAHealthyMajority() {
    start(4);
    List<String> catalog = operator.holders(CatalogState.CATALOG_GROUP);
    String survivor =
        operator.holders().stream().filter(catalog::contains).findFirst().orElseThrow();
    List<String> lost = operator.holders().stream().filter(node -> !node.equals(survivor)).toList();
    lost.forEach(cluster::kill);
    cluster.node(survivor).engines().setCheckpointsFit(false);
    lost.forEach(node -> cluster.node(node).resizeDisk(70L << 20));
    // Nothing has read this entry yet, so the survivor counts as healthy and cannot be copied.
    assertThat(cluster.node(survivor).changeStored("value-7")).isPositive();

    operator.recoverShard();
    assertThat(keyspace.get(utf8("key-8"))).isPresent();
    lost.forEach(cluster::restart);
    cluster.run(Duration.ofSeconds(20));
    assertThat(lost).allMatch(node -> hasFolder(node, "groups/1"));

    lost.forEach(node -> cluster.node(node).resizeDisk(1L << 40));
    keyspace.put(utf8("key-7"), utf8("value-7"));
    operator.awaitHealth();
    cluster.until(
        "the former replicas to go",
        () -> cluster.nodes().stream().noneMatch(node -> hasFolder(node, "groups/1")));
    assertThat(entries(keyspace)).hasSameSizeAs(written);
  }

  @ParameterizedTest
  @EnumSource
  void repairSurvivesASecondFault(RepairDrill.Fault fault) {
    cluster = RepairDrill.start(SimulationOptions.defaults(), Seeds.next("a repair drill"));
    assertThat(new RepairDrill(cluster, fault).run()).isPositive();
  }
}
