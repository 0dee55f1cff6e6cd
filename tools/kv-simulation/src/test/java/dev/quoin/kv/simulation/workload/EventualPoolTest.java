package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.shard.eventual.Members;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.simulation.ClusterOperations;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("simulation")
class EventualPoolTest {
  private static final int KEYS = 40;
  private static final ReadOptions QUORUM = ReadOptions.of(Consistency.QUORUM);
  private static final PutOptions STRONG = PutOptions.ALWAYS.acknowledged(Acknowledgement.STRONG);

  private static ClusterDriver start() {
    return start(SimulationOptions.defaults());
  }

  private static ClusterDriver start(SimulationOptions options) {
    ClusterDriver cluster = ClusterDriver.start(options, Seeds.next("a simulated cluster"));
    ClusterOperations.createEventualPool(cluster);
    cluster.run(Duration.ofSeconds(1));
    return cluster;
  }

  private static String value(Keyspace keyspace, String key, ReadOptions options) {
    return keyspace.get(utf8(key), options).map(entry -> entry.value().toUtf8()).orElse("");
  }

  @Test
  void eventuallyConsistentKeyspaceReadsReflectWritesDeletesAndExpiry() {
    ClusterDriver cluster = start();
    Kv kv = cluster.client();
    Keyspace keyspace = kv.keyspace(EventualPool.FAST);
    Version first = keyspace.put(utf8("a"), utf8("1"));
    assertThat(keyspace.put(utf8("a"), utf8("2"), STRONG)).isGreaterThan(first);
    assertThat(value(keyspace, "a", QUORUM)).isEqualTo("2");
    keyspace.batch(Batch.builder().put(utf8("b"), utf8("3")).build());
    keyspace.put(utf8("c"), utf8("4"), PutOptions.ALWAYS.expiresAfter(Duration.ofSeconds(5)));
    cluster.run(Duration.ofSeconds(1));
    assertThat(value(keyspace, "b", ReadOptions.DEFAULT)).isEqualTo("3");
    assertThat(keyspace.scan(Scan.all()).entries())
        .extracting(Entry::key)
        .containsExactly(utf8("a"), utf8("b"), utf8("c"));
    assertThat(keyspace.getAll(List.of(utf8("a"), utf8("x"), utf8("b")), QUORUM)).hasSize(2);
    // The expiry follows the clock of one node, and the count that of another.
    cluster.run(Duration.ofSeconds(5).plusMillis(2 * SimulatedProcess.MAX_SKEW_MILLIS));
    assertThat(keyspace.count(KeyRange.all())).isEqualTo(2);
    assertThat(keyspace.delete(utf8("a"))).isTrue();
    cluster.run(Duration.ofSeconds(1));
    assertThat(value(keyspace, "a", QUORUM)).isEmpty();
    assertThat(keyspace.deleteRange(KeyRange.all())).isEqualTo(1);
    cluster.run(Duration.ofSeconds(1));
    assertThat(keyspace.count(KeyRange.all())).isZero();
  }

  @Test
  void eventuallyConsistentKeyspaceRejectsOperationsThatNeedConsensus() {
    Kv kv = start().client();
    Keyspace keyspace = kv.keyspace(EventualPool.FAST);
    Bytes key = utf8("a");
    assertThatThrownBy(() -> keyspace.putIfAbsent(key, key)).hasMessageContaining("eventual");
    assertThatThrownBy(() -> kv.transact(tx -> tx.get(EventualPool.FAST, key)))
        .hasMessageContaining("eventual");
    assertThatThrownBy(() -> keyspace.increment(key, 1)).hasMessageContaining("eventual");
    assertThatThrownBy(() -> keyspace.get(key, ReadOptions.of(Consistency.LINEARIZABLE)))
        .hasMessageContaining("expected: LOCAL or QUORUM");
    assertThatThrownBy(() -> keyspace.scan(Scan.all().with(QUORUM)))
        .hasMessageContaining("use LOCAL for a scan");
    assertThatThrownBy(() ->
            kv.transact(tx -> {
              tx.put(EventualPool.FAST, key, key);
              return key;
            }))
        .hasMessageContaining("eventual");
  }

  @Test
  void eventuallyConsistentWritesSucceedDuringAPartitionAndReplicasThenConverge() {
    ClusterDriver cluster = start();
    Keyspace keyspace = cluster.client().keyspace(EventualPool.FAST);
    cluster.cut("n1");
    cluster.run(Duration.ofSeconds(3));
    for (int i = 0; i < 100; i++) {
      keyspace.put(utf8("k" + i), utf8("v" + i));
    }
    cluster.heal();
    cluster.run(Duration.ofSeconds(10));
    for (int i = 0; i < 100; i++) {
      assertThat(value(keyspace, "k" + i, ReadOptions.of(Consistency.LOCAL))).isEqualTo("v" + i);
    }
    assertThat(Replicas.areEqual(cluster, EventualPool.FAST)).isTrue();
  }

  private static List<String> values(ClusterDriver cluster, Keyspace keyspace) {
    assertThat(Replicas.areEqual(cluster, EventualPool.FAST)).isTrue();
    return IntStream.range(0, KEYS)
        .mapToObj(i -> value(keyspace, "k" + i, QUORUM))
        .distinct()
        .toList();
  }

  private static void putAll(Keyspace keyspace, String value) {
    for (int i = 0; i < KEYS; i++) {
      keyspace.put(utf8("k" + i), utf8(value));
    }
  }

  /** Writes to every shard with {@code node} as the coordinator. */
  private static void writeThrough(ClusterDriver cluster, String node, String value) {
    Cluster at = Objects.requireNonNull(cluster.node(node).cluster());
    ShardMap map = at.shardMap();
    ShardMap.KeyspaceRoute keyspace = map.keyspace(EventualPool.FAST);
    ShardMap.Pool pool = Objects.requireNonNull(map.pools().get(keyspace.pool()));
    for (ShardMap.Shard shard : pool.shards()) {
      Command put =
          new PutOperation(keyspace.number(), utf8("k"), utf8(value), Condition.ALWAYS, 0);
      long deadline = cluster.world().time().nanos() + Duration.ofSeconds(5).toNanos();
      cluster.await(at.shard(shard.group()).submit(Submission.of(put), deadline));
    }
  }

  @Test
  void resumedNodeDoesNotOverwriteWritesMadeDuringItsPause() {
    ClusterDriver cluster = start();
    Keyspace keyspace = cluster.client().keyspace(EventualPool.FAST);
    writeThrough(cluster, "n1", "before");
    for (String node : List.of("n2", "n3")) {
      cluster.pause(node);
      writeThrough(cluster, "n1", "first");
      // The node is now considered down, so only the first writes are queued for it.
      cluster.run(Duration.ofSeconds(2));
      writeThrough(cluster, "n1", "last");
      cluster.resume(node);
      cluster.run(Duration.ofSeconds(8));
      assertThat(keyspace.scan(Scan.all()).entries())
          .extracting(entry -> entry.value().toUtf8())
          .isNotEmpty()
          .containsOnly("last");
    }
  }

  /** Each restart shifts a node's clock by up to four seconds. */
  @Test
  void writesAfterAClusterRestartOverrideEarlierWritesDespiteClockSkew() {
    ClusterDriver cluster = start();
    Keyspace keyspace = cluster.client().keyspace(EventualPool.FAST);
    putAll(keyspace, "0");
    for (int round = 1; round < 6; round++) {
      cluster.nodes().forEach(cluster::kill);
      cluster.nodes().forEach(cluster::restart);
      cluster.until("serving", cluster::isServing);
      putAll(keyspace, "in round " + round);
      cluster.run(Duration.ofSeconds(3));
      assertThat(values(cluster, keyspace)).containsExactly("in round " + round);
      putAll(keyspace, "at the end of round " + round);
    }
  }

  @Test
  void movingEventuallyConsistentReplicasFinishesUnderContinuousWrites() {
    ClusterDriver cluster =
        MembershipChange.EXCHANGE.start(
            SimulationOptions.defaults(), NodeLimits.TIGHT, Seeds.next("a simulated cluster"));
    ClusterOperations.createEventualPool(cluster).begin();
    MembershipChange.EXCHANGE.begin(cluster);
    cluster.run(Duration.ofSeconds(8));
    assertThat(cluster.timeline()).contains("DrainNode");
    assertThat(cluster.isSettled()).isTrue();
  }

  /** Returns a node that knows that it no longer holds the eventual shard that it began with. */
  private static Optional<String> leaving(ClusterDriver cluster) {
    return Stream.of("n1", "n2", "n3")
        .filter(name -> {
          Cluster node = Objects.requireNonNull(cluster.node(name).cluster());
          ShardMap map = node.shardMap();
          return map.pools().get(map.keyspace(EventualPool.FAST).pool()).shards().stream()
              .anyMatch(
                  shard -> !Members.of(node.catalog(), shard.group()).all().contains(name + "#1"));
        })
        .findFirst();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20, 40, 60})
  @Tag("integration")
  void removingAnEventuallyConsistentReplicaLosesNoAcknowledgedWrite(int millisUntilCut) {
    ClusterDriver cluster =
        MembershipChange.EXCHANGE.start(
            SimulationOptions.defaults(), NodeLimits.TIGHT, Seeds.next("a simulated cluster"));
    ClusterOperations.createEventualPool(cluster);
    cluster.run(Duration.ofSeconds(1));
    Map<String, AsyncKeyspace> through = new TreeMap<>();
    for (String node : List.of("n1", "n2", "n3")) {
      through.put(node, cluster.connect(Set.of(node)).keyspace(EventualPool.FAST).async());
      cluster.await(through.get(node).put(utf8(node), utf8(node)));
    }
    List<Bytes> acknowledged = new ArrayList<>();
    MembershipChange.EXCHANGE.begin(cluster);
    cluster.until("a replica to be removed", () -> leaving(cluster).isPresent());
    String node = leaving(cluster).orElseThrow();
    cluster.run(Duration.ofMillis(millisUntilCut));
    cluster.cut(node);
    for (int i = 0; i < 100; i++) {
      Bytes key = utf8("k" + i);
      var _ = through.get(node).put(key, key).thenRun(() -> acknowledged.add(key));
      cluster.run(Duration.ofMillis(1));
    }
    // Discards the messages that the network would deliver late.
    cluster.losePower(node);
    cluster.run(Duration.ofSeconds(3));
    cluster.restart(node);
    cluster.heal();
    cluster.until("the moves to end", cluster::isSettled);
    cluster.run(Duration.ofSeconds(25));

    assertThat(acknowledged).isNotEmpty();
    Keyspace keyspace = cluster.client().keyspace(EventualPool.FAST);
    assertThat(acknowledged).filteredOn(key -> keyspace.get(key, QUORUM).isEmpty()).isEmpty();
  }

  @Test
  void deletedKeysStayDeletedAfterReplicasAreReplaced() {
    long first = Seeds.next("a simulated cluster");
    assertThat(LongStream.range(0, 20).anyMatch(i -> checksDeletesAfterReplacingN1(first + i)))
        .isTrue();
  }

  /** Returns false if the balancer moved a replica of n3 before n1 was drained, so n1 must stay. */
  private static boolean checksDeletesAfterReplacingN1(long seed) {
    ClusterDriver cluster =
        MembershipChange.EXCHANGE.start(SimulationOptions.defaults(), NodeLimits.TIGHT, seed);
    ClusterOperations.createEventualPool(cluster);
    cluster.run(Duration.ofSeconds(1));
    Keyspace keyspace = cluster.client().keyspace(EventualPool.FAST);
    putAll(keyspace, "deleted");
    cluster.run(Duration.ofSeconds(1));
    cluster.kill("n3");
    cluster.run(Duration.ofSeconds(3));
    for (int i = 0; i < KEYS; i++) {
      keyspace.delete(utf8("k" + i), DeleteOptions.ALWAYS.acknowledged(Acknowledgement.STRONG));
    }
    MembershipChange.exchange(cluster, "n1");
    cluster.run(Duration.ofSeconds(15));
    assertThat(cluster.timeline()).contains("DrainNode[name=n1");
    if (cluster.catalog().moves().values().stream()
        .anyMatch(active -> "n3#1".equals(active.move().remove()))) {
      return false;
    }

    cluster.kill("n1");
    cluster.kill("n2");
    cluster.restart("n3");
    cluster.until(
        "leaders",
        () ->
            Objects.requireNonNull(cluster.node("n3").cluster())
                .catalog()
                .nodes()
                .containsKey("n4"));
    cluster.run(Duration.ofSeconds(5));
    for (int i = 0; i < KEYS; i++) {
      assertThat(value(keyspace, "k" + i, QUORUM)).isEmpty();
    }
    return true;
  }

  @Test
  void watchOpenedBeforeItsKeyspaceExistsGetsWritesDespiteAnEventuallyConsistentPool() {
    Keyspace orders = start().client().keyspace("orders");
    try (Watch watch = orders.watch(KeyRange.all(), WatchOptions.DEFAULT)) {
      assertThat(watch.next(Duration.ofSeconds(1))).isEmpty();
      orders.put(utf8("17"), utf8("an apple"));
      assertThat(watch.next(Duration.ofSeconds(10)).orElseThrow().key()).isEqualTo(utf8("17"));
    }
  }

  @Test
  void restartedNodeRegainsLeadershipOfRaftShards() {
    try (ClusterDriver cluster = start(SimulationOptions.defaults().shards(6))) {
      cluster.kill("n1");
      cluster.run(Duration.ofSeconds(5));
      assertThat(raftLeaders(cluster)).doesNotContain("n1");
      cluster.restart("n1");
      cluster.until("n1 to lead a shard", () -> raftLeaders(cluster).contains("n1"));
    }
  }

  private static List<String> raftLeaders(ClusterDriver cluster) {
    ShardMap map = Objects.requireNonNull(cluster.node("n2").cluster()).shardMap();
    return map.pools().get(map.keyspace(Kv.DEFAULT_KEYSPACE).pool()).shards().stream()
        .map(shard -> String.valueOf(shard.leader()))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void delayedDuplicateOfAWriteDoesNotUndoALaterDelete(boolean losesRequests) {
    try (ClusterDriver cluster = start()) {
      Keyspace keyspace = cluster.client().keyspace(EventualPool.FAST);
      putAll(keyspace, "first");
      for (String node : cluster.nodes()) {
        cluster.cutClients(node, losesRequests);
        putAll(keyspace, "old");
        Keyspace other = cluster.client().keyspace(EventualPool.FAST);
        IntStream.range(0, KEYS).forEach(i -> other.delete(utf8("k" + i)));
        cluster.heal();
        cluster.run(Duration.ofSeconds(8));
        assertThat(values(cluster, keyspace)).containsExactly("");
      }
    }
  }

  @Test
  void latestWriteWinsAmongSuccessiveClientsWithSkewedClocks() {
    try (ClusterDriver cluster = start()) {
      List<Keyspace> clients =
          IntStream.range(0, 6)
              .mapToObj(i -> cluster.client().keyspace(EventualPool.FAST))
              .toList();
      for (int i = 0; i < 60; i++) {
        clients.get(i % clients.size()).put(utf8("k"), utf8("v" + i));
        cluster.run(Duration.ofMillis(60));
        assertThat(value(clients.get(0), "k", QUORUM)).isEqualTo("v" + i);
      }
    }
  }

  @Test
  void isolatedNodeAcceptsEventuallyConsistentWritesPromptlyWhileRaftReadsAreStuck() {
    try (ClusterDriver cluster = start()) {
      cluster.cut("n3");
      cluster.cutClients("n1", true);
      cluster.cutClients("n2", true);
      KvClient client = cluster.connect();
      for (int i = 0; i < 100; i++) {
        var _ = client.keyspace(Kv.DEFAULT_KEYSPACE).async().get(utf8("k" + i));
        long began = cluster.world().time().nanos();
        cluster.await(client.keyspace(EventualPool.FAST).async().put(utf8("k" + i), utf8("v")));
        assertThat(Duration.ofNanos(cluster.world().time().nanos() - began))
            .isLessThan(Duration.ofSeconds(2));
        cluster.run(Duration.ofMillis(100));
      }
    }
  }

  @Test
  void batchWhoseTombstonesExceedAnEngineBatchIsRefusedAndChangesNothing() {
    ClusterDriver cluster = start();
    String pool = cluster.catalog().keyspaces().get(EventualPool.FAST).pool();
    ClusterOperations.call(cluster, new Request.CreateKeyspace("tagged", pool, RouteRule.tag()));
    Keyspace keyspace = cluster.client().keyspace("tagged");
    keyspace.put(utf8("{a}kept"), utf8("1"), STRONG);
    Batch.Builder batch = Batch.builder().delete(utf8("{a}kept"));
    for (int i = 0; i < 23_000; i++) {
      batch.delete(utf8("{a}%477s".formatted(i)));
    }

    KvException failure = ClusterOperations.failure(() -> keyspace.batch(batch.build()));

    assertThat(failure.code()).isEqualTo(ErrorCode.TOO_LARGE);
    assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(value(keyspace, "{a}kept", QUORUM)).isEqualTo("1");
  }
}
