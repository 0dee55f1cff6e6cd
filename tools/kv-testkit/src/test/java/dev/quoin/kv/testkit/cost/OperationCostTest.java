package dev.quoin.kv.testkit.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lock;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the cost of single operations with their {@link Budgets}.
 *
 * <p>Except in a burst, one operation runs at a time, so nothing is batched. The JVM must run
 * without the optimizing compiler, whose escape analysis removes different allocations in each run.
 */
@Tag("extended")
final class OperationCostTest {
  /** The small size shows the fixed cost of an operation, the large one the copies of its value. */
  private static final int[] VALUE_BYTES = {256, Budgets.LARGE_VALUE_BYTES};

  private static final int KEYS = 10;
  private static final int CALLS = 120;
  private static final int BURST = 200;
  private static final Duration IDLE_AFTER = Duration.ofSeconds(10);

  /** The mmap engine records where its first 1,024 cursors were opened. */
  private static final int WARMUP_CALLS = 1_100;

  /** Simulated time after each operation, in which the followers apply it. */
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final Meter meter = new Meter();
  private final StorageEngineFactory engines =
      meter.wrap(StorageEngineFactory.class, new MmapEngineFactory());

  @Test
  void embeddedStoreOperationsMatchTheirRecordedResourceUsage(@TempDir Path directory)
      throws IOException {
    StorageEngine engine = MmapEngine.open(MmapOptions.at(directory));
    try (Kv kv = EmbeddedKv.open(meter.wrap(StorageEngine.class, engine))) {
      check("embedded", kv, operation -> median(operation, () -> 0));
    }
  }

  @Test
  void standaloneNodeOperationsMatchTheirRecordedResourceUsage(@TempDir Path directory)
      throws IOException {
    String config =
        """
        quoin.store { engine = mmap, data = \"""%s\""" }
        quoin.listeners.main.endpoint = "127.0.0.1:0"
        """
            .formatted(directory);
    NodeParts parts =
        NodeParts.discovered(
            Platform.system(), List.of(engines), List.of(), List.of(), StorageListener.NONE);
    try (Node node = Node.start(NodeConfig.parse(config, "test", Map.of()), parts);
        Kv kv =
            KvClient.builder()
                .transport(NettyTransport.client())
                .endpoints(String.valueOf(node.endpoints().get("main")))
                .build()) {
      check("standalone", kv, operation -> median(operation, () -> 0));
      checkLookups("standalone", kv, operation -> median(operation, () -> 0));
    }
  }

  /** Simulated, because on real threads timing decides which messages and writes are combined. */
  @Test
  void replicatedClusterOperationsMatchTheirRecordedResourceUsage(@TempDir Path directory)
      throws IOException {
    PhysicalLogFactory logs = meter.wrap(PhysicalLogFactory.class, new MmapLogFactory());
    try (SteadyCluster steady = new SteadyCluster(engines, logs, directory);
        Kv kv = steady.client()) {

      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      Function<Runnable, Cost> costOf =
          work -> mean(work, keyspace, steady).minus(mean(() -> {}, keyspace, steady));
      check("replicated", kv, costOf);

      Map<String, Cost> costs = new LinkedHashMap<>();
      costs.put("replicated burst 256", onNewThread(costOf, () -> burst(keyspace, steady)));
      steady.run(IDLE_AFTER);
      Runnable minute = () -> steady.run(Duration.ofMinutes(1));
      costs.put(
          "replicated idle 0",
          onNewThread(work -> meter.onThisThread(work, steady::peerMessages).per(60), minute));
      Budgets.read().check(costs);
    }
  }

  @Test
  void lookupsOnOneShardWriteNothing(@TempDir Path directory) throws IOException {
    PhysicalLogFactory logs = meter.wrap(PhysicalLogFactory.class, new MmapLogFactory());
    try (SteadyCluster steady = new SteadyCluster(engines, logs, directory);
        Kv kv = steady.client()) {
      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      checkLookups(
          "replicated",
          kv,
          work -> mean(work, keyspace, steady).minus(mean(() -> {}, keyspace, steady)));
    }
  }

  /** Reads an index and then its row at one instant, in a transaction and in a snapshot. */
  private static void checkLookups(String deployment, Kv kv, Function<Runnable, Cost> costOf)
      throws IOException {
    String name = "orders";
    Bytes row = Bytes.utf8("row");
    Scan index = Scan.prefix(Bytes.utf8("index"));
    kv.keyspace(name).put(row, Bytes.copyOf(new byte[VALUE_BYTES[0]]));
    kv.keyspace(name).put(Bytes.utf8("index:1"), row);
    Runnable transact =
        () -> kv.transact(tx -> tx.get(name, tx.scan(name, index).entries().get(0).value()));
    // A short lifetime needs no renewal, which would run beside the next call.
    Runnable read =
        () ->
            kv.read(
                Set.of(name),
                Duration.ofSeconds(15),
                view -> view.get(name, view.scan(name, index).entries().get(0).value()));
    Map<String, Cost> costs = new LinkedHashMap<>();
    costs.put(deployment + " transact 256", onNewThread(costOf, transact));
    costs.put(deployment + " read 256", onNewThread(costOf, read));
    Budgets.read().check(costs);
  }

  /** A hand-over includes a release, the next grant, and the former holder's joining again. */
  @ParameterizedTest
  @ValueSource(ints = {2, 100})
  void lockHandOverMatchesItsRecordedResourceUsage(int waiters, @TempDir Path directory)
      throws IOException {
    PhysicalLogFactory logs = meter.wrap(PhysicalLogFactory.class, new MmapLogFactory());
    try (SteadyCluster steady = new SteadyCluster(engines, logs, directory);
        Kv kv = steady.client()) {
      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      keyspace.put(Bytes.utf8("key"), Bytes.EMPTY);
      Lock lock = kv.lease(Duration.ofHours(1)).lock("job");
      Queue<Hold> holders = new ArrayDeque<>();
      Runnable join = () -> steady.thread(() -> holders.add(lock.lock(Duration.ofHours(1))));
      for (int i = 0; i <= waiters; i++) {
        join.run();
        steady.run(PAUSE);
      }
      steady.run(Duration.ofSeconds(1));
      Cost cost =
          onNewThread(
              work -> mean(work, keyspace, steady).minus(mean(() -> {}, keyspace, steady)),
              () -> {
                holders.remove().close();
                join.run();
              });
      Budgets.read().check(Map.of("replicated hand-over " + waiters, cost));
    }
  }

  /** Starts {@link #BURST} puts at once, spread over all shards, and waits for them. */
  private static void burst(Keyspace keyspace, SteadyCluster steady) {
    Bytes value = Bytes.copyOf(new byte[VALUE_BYTES[0]]);
    List<CompletableFuture<Version>> puts =
        IntStream.range(0, BURST)
            .mapToObj(i -> keyspace.async().put(Bytes.utf8("burst:" + i), value))
            .toList();
    puts.forEach(steady::await);
  }

  /** The part of a real cluster that the simulation replaces. */
  @Test
  void sendingAMessageBetweenNodesMatchesItsRecordedResourceUsage() throws Exception {
    AtomicLong received = new AtomicLong();
    ListenOptions options = ListenOptions.at(new Endpoint("127.0.0.1", 0)).clusterId("test");
    try (PeerTransport transport = NettyTransport.peer();
        Listener listener =
            transport.listen(options, (node, group, payload) -> received.incrementAndGet());
        PeerLink link = transport.link(listener.endpoint(), "test", "n1")) {
      Awaits.until("the link to connect", () -> link.send(1, Bytes.EMPTY) && received.get() > 0);
      Map<String, Cost> costs = new LinkedHashMap<>();
      for (int size : VALUE_BYTES) {
        Bytes payload = Bytes.copyOf(new byte[size]);
        costs.put(
            "peer-link send " + size, median(() -> send(link, payload, received), received::get));
      }
      Budgets.read().check(costs);
    }
  }

  /**
   * Sends a lone message and waits for it without allocating. The test's timeout interrupts the
   * wait.
   */
  private static void send(PeerLink link, Bytes payload, AtomicLong received) {
    // A link treats a message that follows another closely as part of a batch.
    for (long began = System.nanoTime(); System.nanoTime() - began < 200_000; ) {
      Thread.onSpinWait();
    }
    long before = received.get();
    boolean sent = link.send(1, payload);
    while (received.get() == before) {
      if (!sent || Thread.currentThread().isInterrupted()) {
        throw new AssertionError("the message did not arrive");
      }
      LockSupport.parkNanos(50_000);
    }
  }

  private static void check(String deployment, Kv kv, Function<Runnable, Cost> costOf)
      throws IOException {
    Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
    List<Bytes> keys =
        IntStream.range(0, KEYS).mapToObj(i -> Bytes.utf8("key:00000000000" + i)).toList();
    Bytes key = keys.get(0);
    Scan scan = Scan.prefix(Bytes.utf8("key:")).limit(KEYS);
    Map<String, Cost> costs = new LinkedHashMap<>();
    for (int size : VALUE_BYTES) {
      Bytes value = Bytes.copyOf(new byte[size]);
      keys.forEach(each -> keyspace.put(each, value));
      assertThat(keyspace.get(key).orElseThrow().value()).isEqualTo(value);
      assertThat(keyspace.scan(scan).entries()).hasSize(KEYS);

      costs.put(deployment + " put " + size, onNewThread(costOf, () -> keyspace.put(key, value)));
      costs.put(deployment + " get " + size, onNewThread(costOf, () -> keyspace.get(key)));
      costs.put(deployment + " scan " + size, onNewThread(costOf, () -> keyspace.scan(scan)));
    }
    Budgets.read().check(costs);
  }

  /**
   * What a stack trace allocates depends on the stack's depth, so the test runner's is left out.
   */
  private static Cost onNewThread(Function<Runnable, Cost> costOf, Runnable operation) {
    return CompletableFuture.supplyAsync(
            () -> costOf.apply(operation), task -> new Thread(task).start())
        .join();
  }

  /** For real threads: the median ignores calls during which a timer ran. */
  private Cost median(Runnable operation, LongSupplier peerMessages) {
    for (int i = 0; i < WARMUP_CALLS; i++) {
      operation.run();
    }
    return Cost.median(
        Stream.generate(() -> meter.onAllThreads(operation, peerMessages)).limit(CALLS).toList());
  }

  /** For the simulation: the mean includes work that only some calls do, and the heartbeats. */
  private Cost mean(Runnable operation, Keyspace keyspace, SteadyCluster steady) {
    repeat(operation, CALLS / 4, keyspace, steady);
    return meter
        .onThisThread(() -> repeat(operation, CALLS, keyspace, steady), steady::peerMessages)
        .per(CALLS);
  }

  private static void repeat(
      Runnable operation, int calls, Keyspace keyspace, SteadyCluster steady) {
    for (int i = 0; i < calls; i++) {
      if (i % 20 == 0) {
        // Without reads the nodes slow their timers, which would offset the operation's cost.
        keyspace.count(KeyRange.all());
      }
      operation.run();
      steady.run(PAUSE);
    }
  }
}
