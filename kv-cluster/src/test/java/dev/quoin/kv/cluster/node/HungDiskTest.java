package dev.quoin.kv.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterParts;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.fault.FaultyFiles;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with real threads, whose disks or engines block those threads. */
@Tag("integration")
class HungDiskTest {
  @TempDir Path directory;
  private final CompletableFuture<Boolean> thawed = new CompletableFuture<>();
  private final AtomicInteger hungThreads = new AtomicInteger();
  private final Map<String, FaultyFiles> disks = new ConcurrentHashMap<>();

  /** Whether a method of the engine in a directory blocks. */
  private volatile BiPredicate<Path, String> hangs = (engine, method) -> false;

  private TestCluster cluster;

  @AfterEach
  void close() {
    thawed.complete(true);
    cluster.close();
  }

  private void start(int nodes, int shards) throws Exception {
    cluster = new TestCluster(directory, nodes, shards);
    for (int i = 1; i <= nodes; i++) {
      FaultyFiles disk = new FaultyFiles(Platform.system().files());
      disks.put("n" + i, disk);
      ClusterParts usual = cluster.parts();
      cluster.start(
          cluster.options("n" + i),
          ClusterParts.builder(
                  usual.consensus(), usual.log(), hanging(usual.engine()), usual.peers())
              .platform(Platform.system().withFiles(disk))
              .build());
    }
    cluster.awaitLeaders();
    cluster.putAll("n1", "first");
    for (Cluster node : cluster.nodes.values()) {
      Awaits.until(() -> node.replicaHealth().isEmpty());
    }
  }

  private void hang() {
    hungThreads.incrementAndGet();
    thawed.join();
  }

  private StorageEngineFactory hanging(StorageEngineFactory real) {
    return new StorageEngineFactory() {
      @Override
      public String name() {
        return real.name();
      }

      @Override
      public StorageEngine open(
          Path home, Platform platform, StorageListener listener, Map<String, String> settings) {
        StorageEngine engine = real.open(home, platform, listener, settings);
        return (StorageEngine)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StorageEngine.class},
                (proxy, method, arguments) -> {
                  if (hangs.test(home, method.getName())) {
                    hang();
                  }
                  try {
                    return method.invoke(engine, arguments);
                  } catch (InvocationTargetException e) {
                    throw e.getCause();
                  }
                });
      }
    };
  }

  private void hangEngine(String node, long group, String method) {
    Path replica = cluster.directory(node).resolve("groups").resolve(Long.toString(group));
    hangs = (engine, called) -> engine.startsWith(replica) && called.equals(method);
  }

  private Cluster node(String name) {
    return Objects.requireNonNull(cluster.nodes.get(name));
  }

  private CompletableFuture<ReadResult> read(String node, long group, Query query) {
    return node(node).shard(group).read(query, Consistency.LINEARIZABLE, 0, TestCluster.deadline());
  }

  @Test
  void leaderWhoseDiskBlocksWritesForwardsToItsSuccessorAndReportsTheStall() throws Exception {
    start(3, 1);
    String frozen = Objects.requireNonNull(node("n1").shard(1).leader());
    // Only the log hangs, because the reference engine's statistics wait for its writes.
    Path log = cluster.directory(frozen).resolve("log");
    Objects.requireNonNull(disks.get(frozen))
        .probe((operation, file) -> {
          if (file.startsWith(log)) {
            hang();
          }
        });
    for (int i = 0; i < 2; i++) {
      Command put = new PutOperation(1, Bytes.utf8("stuck"), Bytes.EMPTY, Condition.ALWAYS, 0);
      var _ = node(frozen).shard(1).submit(Submission.of(put), TestCluster.deadline());
      Awaits.until(() -> hungThreads.get() > 0);
    }

    Awaits.until(
        "the frozen node to learn of its successor",
        () -> !frozen.equals(Objects.requireNonNullElse(node(frozen).shard(1).leader(), frozen)));
    cluster.put(frozen, 1, "k", "second");

    assertThat(cluster.get(frozen, 1, "k")).isEqualTo("second");
    Awaits.until(() -> node(frozen).replicaHealth().get(1L) == ReplicaHealth.STALLED);
    assertThat(node(frozen).replicas()).hasSize(2);
  }

  @Test
  void hungEngineLeavesThreadsForTheScansOfOtherReplicas() throws Exception {
    start(1, 2);
    hangEngine("n1", 1, "scan");
    Query page = new Query.ReadPage(1, Scan.all());
    List<CompletableFuture<ReadResult>> stuck = new ArrayList<>();
    for (int i = 0; i < 4 * Runtime.getRuntime().availableProcessors(); i++) {
      stuck.add(read("n1", 1, page));
    }
    Awaits.until(() -> hungThreads.get() >= Runtime.getRuntime().availableProcessors());

    CompletableFuture<ReadResult> other = read("n1", 2, page);

    Awaits.until("the scan of the other shard", other::isDone);
    assertThat(((Response.Page) other.join().response()).entries()).hasSize(1);
    assertThat(stuck).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void longCountDelaysNoGetOfItsShard() throws Exception {
    start(1, 1);
    hangEngine("n1", 1, "scan");
    CompletableFuture<ReadResult> count = read("n1", 1, new Query.Count(1, KeyRange.all()));
    Awaits.until(() -> hungThreads.get() > 0);

    CompletableFuture<ReadResult> get = read("n1", 1, new Query.Get(1, Bytes.utf8("k")));

    Awaits.until("the get", get::isDone);
    assertThat(((Response.Found) get.join().response()).entry()).isNotNull();
    assertThat(count).isNotDone();
  }

  @Test
  void replicaWhoseGetHangsSendsLaterReadsElsewhere() throws Exception {
    start(3, 1);
    hangEngine("n2", 1, "get");
    // A node that has just started may still forward the read.
    Awaits.until(
        "a get to hang",
        () -> {
          var _ = read("n2", 1, new Query.Get(1, Bytes.utf8("k")));
          return hungThreads.get() > 0;
        });

    Awaits.until(() -> node("n2").replicaHealth().get(1L) == ReplicaHealth.STALLED);

    assertThat(cluster.get("n2", 1, "k")).isEqualTo("first");
  }
}
