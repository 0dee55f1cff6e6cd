package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.ClusterOperations.POOL;
import static dev.quoin.kv.simulation.ClusterOperations.administer;
import static dev.quoin.kv.simulation.ClusterOperations.call;
import static dev.quoin.kv.simulation.ClusterOperations.entries;
import static dev.quoin.kv.simulation.ClusterOperations.failure;
import static dev.quoin.kv.simulation.ClusterOperations.fill;
import static dev.quoin.kv.simulation.ClusterOperations.groups;
import static dev.quoin.kv.simulation.ClusterOperations.split;
import static dev.quoin.kv.simulation.ClusterOperations.start;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Lineage;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Request.Action;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A split loses nothing, and clients do not notice it. */
@Tag("simulation")
class SplitTest {
  private static Keyspace keyspace(ClusterDriver cluster) {
    return cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
  }

  @Test
  void splitPreservesEntryVersionsAndExpiry() {
    try (ClusterDriver cluster = start(3, 3)) {
      Keyspace keyspace = keyspace(cluster);
      Keyspace single = cluster.client().keyspace("single");
      List<Entry> confined = fill(single, 10);
      List<Entry> lasting = fill(keyspace, 100);
      for (int i = 0; i < 20; i++) {
        keyspace.put(
            utf8("brief-" + i), utf8("v"), PutOptions.ALWAYS.expiresAfter(Duration.ofSeconds(10)));
      }
      List<Entry> all = entries(keyspace);
      split(cluster);
      split(cluster);
      assertThat(groups(cluster, POOL)).hasSize(12);
      assertThat(entries(keyspace)).isEqualTo(all);
      assertThat(entries(single)).isEqualTo(confined);
      try (Watch watch = keyspace.watch(KeyRange.prefix(utf8("brief-")))) {
        for (int i = 0; i < 20; i++) {
          assertThat(watch.next(Duration.ofSeconds(20)).orElseThrow().isExpiry()).isTrue();
        }
      }
      cluster.until("the parents to be removed", cluster::isSettled);
      assertThat(cluster.catalog().groups()).hasSize(13);
      assertThat(entries(keyspace)).isEqualTo(lasting);
      assertThat(
              keyspace.put(
                  lasting.get(0).key(),
                  utf8("new"),
                  PutOptions.ifVersion(lasting.get(0).version())))
          .isGreaterThan(lasting.get(0).version());
    }
  }

  /**
   * Crashes the nodes at the first moment at which a replica's log has grown by {@code entries}.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  @Tag("integration")
  void splitResumesAfterACrashInAnyPhase(int entries) {
    for (boolean crashesAll : List.of(false, true)) {
      try (ClusterDriver cluster = start(3, 1)) {
        Keyspace keyspace = keyspace(cluster);
        List<Entry> before = fill(keyspace, 20);
        String leader =
            Objects.requireNonNull(cluster.shardMap().pools().get(CatalogState.CATALOG_POOL))
                .shards()
                .get(0)
                .leader();
        administer(cluster, Action.SPLIT_POOL, POOL, 1);
        Cluster node =
            Objects.requireNonNull(cluster.node(Objects.requireNonNull(leader)).cluster());
        long began = steps(node);
        cluster.until(
            "the phase", () -> steps(node) - began >= entries || groups(cluster, POOL).size() == 2);
        List<String> victims = crashesAll ? cluster.nodes() : List.of(leader);
        victims.forEach(cluster::losePower);
        victims.forEach(cluster::restart);
        cluster.until("the cutover", () -> groups(cluster, POOL).size() == 2);
        assertThat(entries(keyspace)).isEqualTo(before);
        assertThat(fill(keyspace, 30)).hasSize(30);
      }
    }
  }

  /** Counts the log entries of the catalog, the parent and the first child. */
  private static long steps(Cluster node) {
    return node.replicas().stream()
        .filter(replica -> replica.group() <= 2)
        .mapToLong(replica -> replica.lastIndex() % Lineage.INDEX_GAP)
        .sum();
  }

  @Test
  void watchDeliversEveryChangeOnceAcrossSplits() {
    try (ClusterDriver cluster = start(3, 2)) {
      Keyspace keyspace = keyspace(cluster);
      String token;
      try (Watch first = keyspace.watch(KeyRange.all(), WatchOptions.DEFAULT.withPrevious())) {
        token = first.token();
      }
      AtomicBoolean ending = new AtomicBoolean();
      AtomicInteger writes = new AtomicInteger();
      cluster.thread(
          "writer",
          () -> {
            while (!ending.get()) {
              keyspace.increment(utf8("counter-" + writes.getAndIncrement() % 16), 1);
            }
          });
      split(cluster);
      split(cluster);
      cluster.run(Duration.ofMillis(500));
      ending.set(true);
      cluster.join();
      Map<Bytes, Integer> counts = new HashMap<>();
      try (Watch watch =
          keyspace.watch(KeyRange.all(), WatchOptions.DEFAULT.withPrevious().from(token))) {
        for (int i = 0; i < writes.get(); i++) {
          Change change = watch.next(Duration.ofSeconds(5)).orElseThrow();
          int count = counts.merge(change.key(), 1, Integer::sum);
          assertThat(change.value()).contains(utf8("" + count));
          assertThat(change.previous())
              .isEqualTo(count == 1 ? Optional.empty() : Optional.of(utf8("" + (count - 1))));
        }
        assertThat(watch.next(Duration.ofSeconds(1))).isEmpty();
        cluster.until("the parents to be removed", cluster::isSettled);
        keyspace.put(utf8("later"), utf8("v"));
        assertThat(watch.next(Duration.ofSeconds(5)).orElseThrow().key()).isEqualTo(utf8("later"));
      }
      cluster.run(Duration.ofSeconds(2));
      assertThat(
              failure(() -> keyspace.watch(KeyRange.all(), WatchOptions.DEFAULT.from(token)))
                  .code())
          .isEqualTo(ErrorCode.HISTORY_GONE);
    }
  }

  @Test
  void leaseKeepsItsEntriesAndLockAcrossShardSplits() {
    try (ClusterDriver cluster = start(3, 1)) {
      Kv kv = cluster.client();
      Keyspace keyspace = keyspace(cluster);
      try (Lease other = cluster.client().lease(Duration.ofSeconds(3))) {
        long token;
        try (Lease lease = kv.lease(Duration.ofSeconds(3))) {
          token = lease.lock("lock").lock(Duration.ofSeconds(1)).token();
          for (int i = 0; i < 50; i++) {
            lease.put(Kv.DEFAULT_KEYSPACE, utf8("key-" + i), utf8("v"));
          }
          split(cluster);
          split(cluster);
          cluster.run(Duration.ofSeconds(10));
          assertThat(lease.isValid()).isTrue();
          assertThat(keyspace.count(KeyRange.all())).isEqualTo(50);
          assertThat(other.lock("lock").tryLock()).isEmpty();
        }
        assertThat(keyspace.count(KeyRange.all())).isZero();
        assertThat(other.lock("lock").tryLock().orElseThrow().token()).isGreaterThan(token);
      }
    }
  }

  @Test
  void transactionRetriedAfterAShardSplitReturnsItsOriginalResult() {
    try (ClusterDriver cluster = start(3, 1)) {
      call(cluster, new Request.CreatePool("later", PoolMode.RAFT, 1, ""));
      call(cluster, new Request.CreateKeyspace("other", "later", RouteRule.whole()));
      cluster.until("the new pool", cluster::isServing);
      call(cluster, new Request.OpenSession(7));
      List<Request> local =
          IntStream.range(0, 8)
              .<Request>mapToObj(i -> increment(Kv.DEFAULT_KEYSPACE, "key-" + i))
              .toList();
      List<Request> transactions =
          List.of(
              new Request.Transact(
                  List.of(
                      new Check.Unchanged(Kv.DEFAULT_KEYSPACE, utf8("key-0"), null),
                      new Check.Unchanged(Kv.DEFAULT_KEYSPACE, utf8("key-1"), null)),
                  local,
                  List.of()),
              new Request.Transact(List.of(), local, List.of()),
              new Request.Transact(
                  List.of(),
                  List.of(increment(Kv.DEFAULT_KEYSPACE, "key-0"), increment("other", "key")),
                  List.of()));
      List<Response> first = send(cluster, transactions);
      split(cluster);
      assertThat(send(cluster, transactions)).isEqualTo(first);
      assertThat(keyspace(cluster).get(utf8("key-0")).orElseThrow().value()).isEqualTo(utf8("3"));
    }
  }

  private static Request increment(String keyspace, String key) {
    return new Request.Update(keyspace, utf8(key), new Edit.Increment(1));
  }

  private static List<Response> send(ClusterDriver cluster, List<Request> writes) {
    return IntStream.range(0, writes.size())
        .mapToObj(i ->
            cluster.await(cluster.call(writes.get(i), context -> context.withSession(7, i + 1, 0))))
        .toList();
  }

  @Test
  void cancelledSplitLeavesNoReplicasBehind() {
    try (ClusterDriver cluster = start(3, 2)) {
      Keyspace keyspace = keyspace(cluster);
      List<Entry> before = fill(keyspace, 20);
      administer(cluster, Action.SPLIT_POOL, POOL, 2);
      administer(cluster, Action.CANCEL_SPLIT, POOL, 0);
      cluster.until("the split to be forgotten", cluster::isSettled);
      cluster.run(Duration.ofSeconds(2));
      assertThat(Objects.requireNonNull(cluster.node("n1").cluster()).replicas())
          .extracting(ReplicaStatus::group)
          .containsExactly(0L, 1L, 2L);
      assertThat(failure(() -> administer(cluster, Action.CANCEL_SPLIT, POOL, 0)).code())
          .isEqualTo(ErrorCode.CONDITION_FAILED);
      split(cluster);
      assertThat(entries(keyspace)).isEqualTo(before);
    }
  }

  @Test
  void oldShardsAreRemovedAfterASplitEvenIfOneHasLostItsQuorum() {
    try (ClusterDriver cluster = start(7, 2)) {
      List<String> catalog = ClusterOperations.holders(cluster, 0);
      List<String> victims =
          Stream.of(1, 2)
              .map(parent ->
                  ClusterOperations.holders(cluster, parent).stream()
                      .filter(node -> !catalog.contains(node))
                      .toList())
              .filter(nodes -> nodes.size() >= 2)
              .findFirst()
              .orElseThrow();
      split(cluster);
      cluster.until("the parents to be settled", () -> cluster.catalog().lineage().isRetained(1));
      victims.forEach(cluster::kill);
      cluster.until(
          "the parents to be removed",
          () ->
              !cluster.catalog().groups().containsKey(1L)
                  && !cluster.catalog().groups().containsKey(2L));
      assertThat(cluster.catalog().lineage().isChanging()).isFalse();
    }
  }

  @Test
  void shardSplitIsRejectedForAnInvalidPoolOrInsufficientDiskSpace() {
    try (ClusterDriver cluster = start(3, 2)) {
      fill(keyspace(cluster), 20);
      call(cluster, new Request.CreatePool("fast", PoolMode.EVENTUAL, 1, ""));
      assertThat(failure(() -> administer(cluster, Action.SPLIT_POOL, "fast", 1)))
          .hasMessageContaining("raft mode");
      assertThat(failure(() -> administer(cluster, Action.SPLIT_POOL, "catalog", 1)).code())
          .isEqualTo(ErrorCode.NOT_FOUND);
      assertThat(failure(() -> administer(cluster, Action.SPLIT_POOL, POOL, 5)).code())
          .isEqualTo(ErrorCode.CONDITION_FAILED);
      cluster.node("n2").fillDisk(70 << 20);
      cluster.run(Duration.ofSeconds(1));
      KvException full = failure(() -> split(cluster));
      assertThat(full.code()).isEqualTo(ErrorCode.NO_SPACE);
      assertThat(full).hasMessageContaining("node n2");
      assertThat(cluster.catalog().lineage().splits()).isEmpty();
    }
  }

  /** The gain differs by a fifth between seeds, so the test judges the median of five. */
  @Test
  @Tag("campaign")
  void doublingNodesAndShardsNearlyDoublesDiskBoundThroughput() {
    long seed = Seeds.next("simulated clusters");

    double[] gains =
        LongStream.range(0, 5).mapToDouble(run -> gainFromDoubling(seed + run)).sorted().toArray();

    assertThat(gains[gains.length / 2])
        .as("the median of %s", Arrays.toString(gains))
        .isGreaterThanOrEqualTo(1.7);
  }

  /** Returns the throughput of six nodes and shards, divided by that of three. */
  private static double gainFromDoubling(long seed) {
    Map<String, Consumer<Integer>> disks = new HashMap<>();
    SimulationOptions usual = SimulationOptions.defaults().nodes(6).shards(3);
    SimulationOptions options =
        usual.log((directory, platform) ->
            counting(
                usual.log().open(directory, platform),
                bytes ->
                    disks.getOrDefault(directory.getName(0).toString(), none -> {}).accept(bytes)));
    try (ClusterDriver cluster =
        ClusterDriver.start(
            options, new NodeLimits(256 << 20, ClusterOptions.DEFAULT_SNAPSHOT_EVERY), 3, seed)) {
      cluster.nodes().forEach(node -> disks.put(node, slowDisk(cluster, cluster.node(node))));
      long before = writesPerSecond(cluster, seed);
      for (String node : List.of("n4", "n5", "n6")) {
        cluster.restart(node);
        cluster.until("the node to register", () -> cluster.catalog().nodes().containsKey(node));
        cluster.run(Duration.ofSeconds(1));
        call(cluster, new Request.ChangeNode(node, Request.NodeChange.ADD, false));
      }
      cluster.run(Duration.ofSeconds(1));
      split(cluster);
      cluster.until("the cluster to settle", cluster::isSettled);
      long after = writesPerSecond(cluster, seed);
      System.out.printf("[split] %s writes/s on three nodes, %s on six%n", before, after);
      return (double) after / (double) before;
    }
  }

  /** Each writer overwrites one key or, if {@code appends}, writes ever higher keys. */
  @ParameterizedTest
  @CsvSource({"1, 300000, false", "200, 4096, false", "300, 4096, true"})
  @Tag("integration")
  void splitFinishesUnderSteadyWrites(int writers, int valueBytes, boolean appends) {
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().shards(1),
            new NodeLimits(16 << 20, ClusterOptions.DEFAULT_SNAPSHOT_EVERY),
            3,
            Seeds.next("a simulated cluster"))) {
      cluster.run(Duration.ofSeconds(1));
      cluster
          .nodes()
          .forEach(node -> cluster.node(node).slowSyncs(Duration.ofMillis(60).toNanos()));
      AsyncKeyspace keyspace = cluster.connect().keyspace(Kv.DEFAULT_KEYSPACE).async();
      AtomicLong numbers = new AtomicLong(1_000_000);
      Map<Bytes, Version> written = new HashMap<>();
      AtomicBoolean ending = new AtomicBoolean();
      for (int i = 0; i < writers; i++) {
        Bytes own = utf8("key-" + i);
        repeat(
            ending,
            () -> {
              Bytes key = appends ? utf8("key-" + numbers.incrementAndGet()) : own;
              return keyspace
                  .put(key, Bytes.copyOf(new byte[valueBytes]))
                  .thenAccept(version -> written.put(key, version));
            });
      }
      administer(cluster, Action.SPLIT_POOL, POOL, 1);
      long end = cluster.world().time().nanos() + Duration.ofSeconds(5).toNanos();
      cluster.until(
          "the cutover",
          () -> groups(cluster, POOL).size() == 2 || cluster.world().time().nanos() > end);
      assertThat(groups(cluster, POOL)).hasSize(2);
      ending.set(true);
      cluster.run(Duration.ofSeconds(2));
      assertThat(
              entries(keyspace(cluster)).stream()
                  .collect(Collectors.toMap(Entry::key, Entry::version)))
          .isEqualTo(written);
    }
  }

  private static void repeat(AtomicBoolean ending, Supplier<CompletableFuture<?>> call) {
    if (!ending.get()) {
      var _ = call.get().thenRun(() -> repeat(ending, call));
    }
  }

  private static PhysicalLog counting(PhysicalLog log, Consumer<Integer> appended) {
    return (PhysicalLog)
        Proxy.newProxyInstance(
            PhysicalLog.class.getClassLoader(),
            new Class<?>[] {PhysicalLog.class},
            (proxy, method, arguments) -> {
              for (Object argument : arguments == null ? List.of() : List.of(arguments)) {
                for (Object part : argument instanceof List<?> parts ? parts : List.of(argument)) {
                  if (part instanceof ByteBuffer record) {
                    appended.accept(record.remaining());
                  }
                }
              }
              try {
                return method.invoke(log, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  /** Delays the syncs of a node's log as a disk would that writes 1 MB per second. */
  private static Consumer<Integer> slowDisk(ClusterDriver cluster, SimulatedNode node) {
    long[] busyUntil = new long[1];
    return bytes -> {
      long now = cluster.world().time().nanos();
      busyUntil[0] = Math.max(now, busyUntil[0]) + 1_000L * bytes;
      node.slowSyncs(busyUntil[0] - now);
    };
  }

  private static long writesPerSecond(ClusterDriver cluster, long seed) {
    AsyncKeyspace keyspace = cluster.connect().keyspace(Kv.DEFAULT_KEYSPACE).async();
    AtomicLong done = new AtomicLong();
    AtomicBoolean ending = new AtomicBoolean();
    SplittableRandom random = new SplittableRandom(seed);
    // With fewer callers per shard, their latency would limit the throughput before the disks do.
    for (int i = 0; i < 150 * groups(cluster, POOL).size(); i++) {
      repeat(
          ending,
          () ->
              keyspace
                  .put(utf8("key-" + random.nextInt(1_000)), Bytes.copyOf(new byte[1_024]))
                  .thenRun(done::incrementAndGet));
    }
    cluster.run(Duration.ofSeconds(1));
    long before = done.get();
    cluster.run(Duration.ofSeconds(8));
    ending.set(true);
    return (done.get() - before) / 8;
  }

  @Test
  @Tag("integration")
  void splitThatIsSlowerThanTheWritesSaysSoAndEndsAfterThem() {
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().shards(1),
            new NodeLimits(64 << 20, ClusterOptions.DEFAULT_SNAPSHOT_EVERY),
            3,
            Seeds.next("a simulated cluster"))) {
      cluster.run(Duration.ofSeconds(1));
      administer(cluster, Action.SPLIT_POOL, POOL, 1);
      cluster
          .nodes()
          .forEach(node -> cluster.node(node).slowSyncs(Duration.ofMillis(400).toNanos()));
      AsyncKeyspace keyspace = cluster.connect().keyspace(Kv.DEFAULT_KEYSPACE).async();
      Bytes large = Bytes.copyOf(new byte[1_000_000]);
      AtomicBoolean ending = new AtomicBoolean();
      for (int i = 0; i < 8; i++) {
        Bytes own = utf8("key-" + i);
        repeat(ending, () -> keyspace.put(own, large));
      }

      cluster.until(
          "the status to name the writes",
          () ->
              cluster.nodes().stream()
                  .flatMap(node -> cluster.node(node).cluster().splits().values().stream())
                  .anyMatch(status -> status.contains("is not keeping up with the writes")));

      ending.set(true);
      cluster.nodes().forEach(node -> cluster.node(node).slowSyncs(0));
      cluster.until("the cutover", () -> groups(cluster, POOL).size() == 2);
    }
  }
}
