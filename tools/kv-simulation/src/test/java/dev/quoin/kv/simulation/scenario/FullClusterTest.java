package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.ClusterOperations.POOL;
import static dev.quoin.kv.simulation.ClusterOperations.call;
import static dev.quoin.kv.simulation.ClusterOperations.failure;
import static dev.quoin.kv.simulation.ClusterOperations.fill;
import static dev.quoin.kv.simulation.ClusterOperations.groups;
import static dev.quoin.kv.simulation.ClusterOperations.holders;
import static dev.quoin.kv.simulation.ClusterOperations.split;
import static dev.quoin.kv.simulation.ClusterOperations.start;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DrainNode;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.simulation.ClusterOperations;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("simulation")
class FullClusterTest {
  private static final Bytes VALUE = utf8("value");

  /** Free disk space that is within a node's reserve, but not yet exhausted. */
  private static final long RESERVE_ONLY_BYTES = 55L << 20;

  /** Free disk space at which clients can write, but background work gives way. */
  private static final long CLIENTS_ONLY_BYTES = 70L << 20;

  private static Cluster node(ClusterDriver cluster, String name) {
    return Objects.requireNonNull(cluster.node(name).cluster());
  }

  private static Fullness fullness(ClusterDriver cluster, String name) {
    return Objects.requireNonNull(node(cluster, name).fullness().get(name));
  }

  private static void resizeDisk(ClusterDriver cluster, String name, long freeBytes) {
    cluster.node(name).resizeDisk(freeBytes);
    cluster.run(Duration.ofSeconds(3));
  }

  /** Restarts a node with a budget of which its indexes fill this percentage. */
  private static void fillMemory(ClusterDriver cluster, String name, int percent) {
    // The first restart may still apply missed entries, which take more memory than a loaded index.
    restart(cluster, name);
    restart(cluster, name);
    cluster
        .node(name)
        .setMemoryAtStart(fullness(cluster, name).memory().usedBytes() * 100 / percent);
    restart(cluster, name);
  }

  private static void restart(ClusterDriver cluster, String name) {
    cluster.kill(name);
    cluster.restart(name);
    cluster.run(Duration.ofSeconds(3));
  }

  private static void load(Keyspace keyspace, int from, int to) {
    Batch.Builder batch = Batch.builder();
    for (int i = from; i < to; i++) {
      batch.put(utf8("key-" + i), VALUE);
    }
    keyspace.batch(batch.build());
  }

  @ParameterizedTest
  @EnumSource
  @Tag("integration")
  void loadStopsAtTheSmallestNodeAndResumesAfterDeletes(Overfill.Resource resource) {
    try (ClusterDriver cluster =
        Overfill.start(SimulationOptions.defaults(), Seeds.next("a simulated cluster"))) {
      assertThat(new Overfill(cluster, resource).run()).as("batches").isGreaterThan(100);
    }
  }

  @Test
  void fullMemoryOnOneNodeRejectsOnlyNewKeys() {
    try (ClusterDriver cluster = start(3, 2)) {
      Keyspace keyspace = cluster.client().keyspace("events");
      load(keyspace, 0, 3_000);
      fillMemory(cluster, "n2", 103);

      KvException full = failure(() -> keyspace.put(utf8("new"), VALUE));
      assertThat(full.code()).isEqualTo(ErrorCode.NO_SPACE);
      assertThat(full.outcome()).isEqualTo(Outcome.NOT_APPLIED);
      assertThat(full).hasMessageContaining("the index memory of node n2 is full");
      // Each start gives a simulated clock a random skew, which may add a warning of its own.
      assertThat(node(cluster, "n2").warnings().keySet())
          .contains("memory")
          .isSubsetOf("memory", "clock");
      assertThat(node(cluster, "n1").fullness().get("n2").memory().isFull()).isTrue();

      keyspace.put(utf8("key-1"), utf8("overwritten"));
      assertThat(keyspace.expire(utf8("key-2"), Expiry.after(Duration.ofHours(1)))).isTrue();
      keyspace.delete(utf8("key-3"));
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(2_999);

      cluster.kill("n2");
      cluster.run(Duration.ofSeconds(3));
      keyspace.put(utf8("new"), VALUE);
    }
  }

  @Test
  void indexAtItsOwnLimitRejectsNewKeysOfItsShardOnlyUntilTheKeyspaceIsDropped() {
    SimulationOptions options =
        SimulationOptions.defaults()
            .settings(Map.of("segment-bytes", "65536", "index-memory-bytes", "200000"));
    try (ClusterDriver cluster = ClusterDriver.start(options, Seeds.next("a simulated cluster"))) {
      Kv kv = cluster.client();
      Keyspace keyspace = kv.keyspace("events");
      load(keyspace, 0, 9_000);
      cluster.run(Duration.ofSeconds(3));

      assertThat(failure(() -> keyspace.put(utf8("new"), VALUE)))
          .hasMessageContaining("index-memory-bytes");
      assertThat(keyspace.get(utf8("key-8999"))).isPresent();
      assertThat(cluster.client().keyspace("events").delete(utf8("key-0"))).isTrue();
      Keyspace spread = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      var puts =
          IntStream.range(0, 20)
              .mapToObj(
                  i -> cluster.connect().keyspace(spread.name()).async().put(utf8("k" + i), VALUE))
              .toList();
      cluster.until("the puts to end", () -> puts.stream().allMatch(CompletableFuture::isDone));
      assertThat(puts).anyMatch(CompletableFuture::isCompletedExceptionally);
      assertThat(spread.count(KeyRange.all())).as("keys in the other shard").isPositive();

      call(cluster, new Request.DropKeyspace("events"));
      cluster.run(Duration.ofSeconds(10));
      assertThat(fill(spread, 20)).hasSizeGreaterThanOrEqualTo(20);
    }
  }

  @Test
  void fullDiskOnOneNodeRejectsPutsButNotExpiryOrTransactionsThatOnlyDelete() {
    try (ClusterDriver cluster = start(3, 2)) {
      Kv kv = cluster.client();
      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      fill(keyspace, 20);
      resizeDisk(cluster, "n3", RESERVE_ONLY_BYTES);

      assertThat(failure(() -> keyspace.put(utf8("key-1"), VALUE)))
          .hasMessageContaining("the disk of node n3 is full");
      assertThat(keyspace.expire(utf8("key-1"), Expiry.after(Duration.ofHours(1)))).isTrue();
      kv.transact(transaction -> {
        for (int i = 0; i < 10; i++) {
          transaction.delete(keyspace.name(), utf8("key-" + i));
        }
        return true;
      });
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(10);

      resizeDisk(cluster, "n3", 1L << 30);
      keyspace.put(utf8("key-1"), VALUE);
    }
  }

  private static boolean move(Kv kv, String from, boolean checksVersion, String to, int bytes) {
    return kv.transact(tx -> {
      if (checksVersion && tx.get(Kv.DEFAULT_KEYSPACE, utf8(from)).isEmpty()) {
        return false;
      }
      tx.delete(Kv.DEFAULT_KEYSPACE, utf8(from));
      tx.put(Kv.DEFAULT_KEYSPACE, utf8(to), Bytes.copyOf(new byte[bytes]));
      return true;
    });
  }

  @ParameterizedTest
  @EnumSource
  void fullNodeAdmitsExchangesAcrossShardsButNoneForAnAbsentKey(Overfill.Resource resource) {
    try (ClusterDriver cluster = start(3, 2)) {
      Kv kv = cluster.client();
      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      fill(keyspace, 20);
      if (resource == Overfill.Resource.DISK) {
        resizeDisk(cluster, "n3", RESERVE_ONLY_BYTES);
      } else {
        // The budget must be large enough that its headroom holds the tables of a first
        // transaction.
        for (int from = 0; from < 45_000; from += 9_000) {
          load(kv.keyspace("events"), from, from + 9_000);
        }
        fillMemory(cluster, "n3", 101);
      }

      for (int i = 0; i < 10; i++) {
        assertThat(move(kv, "key-" + i, i % 2 == 0, "moved-" + i, 100)).isTrue();
      }
      assertThat(failure(() -> move(kv, "key-0", false, "more", 1)).code())
          .isEqualTo(ErrorCode.NO_SPACE);
      assertThat(failure(() -> move(kv, "key-10", true, "large", 65 << 10)).code())
          .isEqualTo(ErrorCode.NO_SPACE);
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(20);
    }
  }

  private static void exceedQuota(ClusterDriver cluster, Keyspace keyspace) {
    ClusterOperations.administer(cluster, Request.Action.SET_QUOTA, keyspace.name(), 1);
    cluster.until(
        "the quota to be exceeded",
        () ->
            cluster.nodes().stream()
                    .flatMap(name -> node(cluster, name).catalog().quotas().values().stream())
                    .filter(CatalogState.Quota::isExceeded)
                    .count()
                == 3);
  }

  @Test
  void quotaAdmitsOnlyExchangesThatAddNoBytesAndSpendAnEntryOnce() {
    try (ClusterDriver cluster = start(3, 2)) {
      Kv kv = cluster.client();
      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      keyspace.put(utf8("k0"), Bytes.copyOf(new byte[100]));
      exceedQuota(cluster, keyspace);

      assertThat(failure(() -> move(kv, "k0", true, "k1", 101)).code())
          .isEqualTo(ErrorCode.NO_SPACE);
      assertThat(failure(() -> move(kv, "k0", true, "k10", 100)).code())
          .isEqualTo(ErrorCode.NO_SPACE);
      assertThat(failure(() -> move(kv, "k0", false, "k1", 100)).code())
          .isEqualTo(ErrorCode.NO_SPACE);
      for (int i = 1; i < 9; i++) {
        Kv rival = cluster.client();
        String to = "k" + i;
        cluster.thread(to, () -> move(rival, "k0", true, to, 100));
      }
      cluster.join();
      assertThat(keyspace.get(utf8("k0"))).isEmpty();
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(1);
    }
  }

  @Test
  void quotaAdmitsADecrementBesideTheDeleteOfASmallEntry() {
    try (ClusterDriver cluster = start(3, 2)) {
      Kv kv = cluster.client();
      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      keyspace.put(utf8("k"), utf8("held"));
      keyspace.increment(utf8("seats"), 2);
      exceedQuota(cluster, keyspace);

      boolean isTaken =
          kv.transact(tx -> {
            assertThat(tx.get(keyspace.name(), utf8("k"))).isPresent();
            tx.delete(keyspace.name(), utf8("k"));
            return tx.tryDecrement(keyspace.name(), utf8("seats"), 1);
          });

      assertThat(isTaken).isTrue();
      assertThat(keyspace.get(utf8("seats")).orElseThrow().value()).isEqualTo(utf8("1"));
    }
  }

  @Test
  void eventualReplicaWithFullMemoryRejectsNewKeysButNoDeleteUntilItsTombstonesArePurged() {
    try (ClusterDriver cluster = start(1, 1)) {
      call(cluster, new Request.CreatePool("fast", PoolMode.EVENTUAL, 1, ""));
      call(cluster, new Request.CreateKeyspace("carts", "fast", RouteRule.single()));
      cluster.run(Duration.ofSeconds(2));
      Keyspace carts = cluster.client().keyspace("carts");
      load(carts, 0, 3_000);
      carts.delete(utf8("key-0"));
      fillMemory(cluster, "n1", 101);

      assertFails(ErrorCode.NO_SPACE, () -> carts.put(utf8("new"), VALUE));
      carts.put(utf8("key-1"), utf8("overwritten"));
      carts.delete(utf8("key-2"));
      assertThat(carts.count(KeyRange.all())).isEqualTo(2_998);

      // Half of these keys do not exist.
      IntStream.range(3, 6_000).forEach(i -> carts.delete(utf8("key-" + i)));
      assertThat(carts.count(KeyRange.all())).isEqualTo(1);
      assertThat(fullness(cluster, "n1").memory().isExhausted()).isFalse();

      cluster.node("n1").setClock(Duration.ofMinutes(6));
      cluster.until("the purge to make room", () -> !fullness(cluster, "n1").memory().isLow());
      carts.put(utf8("new"), VALUE);
    }
  }

  @Test
  void splitIsRefusedIfASecondCopyOfTheIndexDoesNotFit() {
    try (ClusterDriver cluster = start(3, 2)) {
      load(cluster.client().keyspace("events"), 0, 3_000);
      fillMemory(cluster, "n2", 60);

      KvException refused = failure(() -> split(cluster));
      assertThat(refused.code()).isEqualTo(ErrorCode.NO_SPACE);
      assertThat(refused).hasMessageContaining("index memory on node n2");
    }
  }

  @Test
  void splitIsCancelledWhileClientsStillHaveRoomWhenADiskRunsShort() {
    try (ClusterDriver cluster = start(3, 2)) {
      Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
      fill(keyspace, 20);
      cluster.nodes().forEach(name -> cluster.node(name).slowSyncs(200_000_000));
      var _ =
          cluster.call(
              new Request.Administer(Request.Action.SPLIT_POOL, POOL, 2), context -> context);
      cluster.until("the split to start", () -> cluster.catalog().lineage().hasPending());
      cluster.node("n2").resizeDisk(CLIENTS_ONLY_BYTES);

      cluster.until("the split to end", () -> !cluster.catalog().lineage().isChanging());
      assertThat(groups(cluster, POOL)).hasSize(2);
      assertThat(fill(keyspace, 30)).hasSize(30);
    }
  }

  @Test
  void parentsOfASplitAreRemovedEarlyWhenADiskRunsShort() {
    try (ClusterDriver cluster = start(3, 2)) {
      split(cluster);
      cluster.run(Duration.ofSeconds(3));
      assertThat(cluster.catalog().lineage().isChanging()).isTrue();
      resizeDisk(cluster, "n2", CLIENTS_ONLY_BYTES);
      assertThat(cluster.catalog().lineage().isChanging()).isFalse();
    }
  }

  @Test
  void moveWaitsWithAWarningUntilItsTargetHasRoomForTheReplica() {
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().nodes(4).shards(1),
            NodeLimits.TIGHT,
            3,
            Seeds.next("a simulated cluster"))) {
      load(cluster.client().keyspace("events"), 0, 3_000);
      cluster.run(Duration.ofSeconds(1));
      long group = groups(cluster, POOL).get(0);
      cluster.node("n4").setMemoryAtStart(fullness(cluster, "n1").memory().usedBytes() / 4);
      cluster.restart("n4");
      cluster.until("n4 to register", () -> cluster.catalog().nodes().containsKey("n4"));
      cluster.run(Duration.ofSeconds(1));
      cluster.await(cluster.node("n2").change(new AdmitNode("n4"), Duration.ofSeconds(5)));
      cluster.await(cluster.node("n2").change(new DrainNode("n1", false), Duration.ofSeconds(5)));

      cluster.run(Duration.ofSeconds(20));
      assertThat(holders(cluster, group)).doesNotContain("n4");
      assertThat(cluster.nodes())
          .map(name -> node(cluster, name).warnings().getOrDefault("move", ""))
          .anyMatch(warning -> warning.contains("index memory on node n4"));

      cluster.node("n4").setMemoryAtStart(1L << 30);
      restart(cluster, "n4");
      cluster.until("the move", () -> holders(cluster, group).contains("n4"));
    }
  }
}
