package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The jobs of an {@code OrdinaryService} that move much data. Each uses a keyspace of its own in
 * both pools, and drops it at the end.
 */
public final class BulkJobs {
  /** Nearly the target size of the log, so that a few entries exceed it. */
  private static final int VALUE_BYTES = 48 << 10;

  private static final int PUTS_PER_SECOND = 4;
  private static final int PUTS = 12 * PUTS_PER_SECOND;

  /** How long an entry may stay beyond the log's limit, until the engine has synced it. */
  private static final int RELEASE_SECONDS = 3;

  private static final int BATCHES = 20;
  private static final int KEYS_PER_BATCH = 500;

  /** Allows one step of each kind of sweep, but not a whole dropped keyspace. */
  private static final int MAX_APPLY_ROWS = 8_000;

  private final ClusterDriver cluster;
  private final Kv client;
  private int jobs;

  public BulkJobs(ClusterDriver cluster, Kv client) {
    this.cluster = cluster;
    this.client = client;
  }

  /** Creates the keyspaces of a job, runs it, drops them, and waits until their tables are gone. */
  public void inNewKeyspaces(Consumer<List<AsyncKeyspace>> job) {
    String raft = "bulk-" + jobs++;
    String eventual = raft + "-eventual";
    cluster.createKeyspace(raft, ClusterOptions.InitialLayout.NAME, RouteRule.single());
    cluster.createKeyspace(eventual, WebShop.POOL, RouteRule.single());
    job.accept(List.of(client.keyspace(raft).async(), client.keyspace(eventual).async()));
    drop(raft);
    drop(eventual);
  }

  /** Overwrites a large value again and again, and checks the logs of some nodes meanwhile. */
  public void overwriteLargeValues(List<AsyncKeyspace> keyspaces, List<String> healthyNodes) {
    long bytesPerSecond = (long) keyspaces.size() * PUTS_PER_SECOND * VALUE_BYTES;
    long limit = 4 * NodeLimits.TIGHT.bytes() + RELEASE_SECONDS * bytesPerSecond;
    Bytes value = Bytes.copyOf(new byte[VALUE_BYTES]);
    for (int i = 0; i < PUTS; i++) {
      keyspaces.forEach(keyspace -> cluster.await(keyspace.put(utf8("report"), value)));
      cluster.run(Duration.ofSeconds(1).dividedBy(PUTS_PER_SECOND));
      for (String node : healthyNodes) {
        long bytes = cluster.running(node).logBytes();
        if (bytes > limit) {
          throw new AssertionError(
              "the log of %s has %s bytes (expected: <= %s)".formatted(node, bytes, limit));
        }
      }
    }
  }

  /** Loads more keys than a shared thread may read at once. */
  public void loadManyKeys(List<AsyncKeyspace> keyspaces) {
    for (int number = 0; number < BATCHES; number++) {
      Batch.Builder puts = Batch.builder();
      for (int i = 0; i < KEYS_PER_BATCH; i++) {
        puts.put(utf8(number + "/" + i), Bytes.EMPTY);
      }
      Batch batch = puts.build();
      keyspaces.forEach(keyspace -> cluster.await(keyspace.batch(batch)));
      cluster.run(Duration.ofMillis(100));
    }
  }

  private void drop(String keyspace) {
    int number = cluster.shardMap().keyspace(keyspace).number();
    List<SimulatedNode> nodes = cluster.nodes().stream().map(cluster::node).toList();
    nodes.forEach(SimulatedNode::takeLongestApplyRows);
    cluster.setUp(new Request.DropKeyspace(keyspace));
    cluster.poll(
        "the tables of " + keyspace + " to be removed",
        () -> nodes.stream().noneMatch(node -> node.engines().hasTable(number)));
    for (SimulatedNode node : nodes) {
      long rows = node.takeLongestApplyRows();
      if (rows > MAX_APPLY_ROWS) {
        throw new AssertionError(
            "during the drop of %s, one task reads %s rows on a thread that the shards of %s share"
                .formatted(keyspace, rows, node.name));
      }
    }
  }
}
