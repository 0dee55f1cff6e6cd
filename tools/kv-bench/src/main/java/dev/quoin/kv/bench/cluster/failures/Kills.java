package dev.quoin.kv.bench.cluster.failures;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.local.Recovery;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;

/**
 * Repeatedly kills the node that leads the most shards while one client writes to each shard, and
 * measures how long the affected shards are unavailable for writes.
 */
final class Kills {

  private static final String PREFIX = "count:";
  private static final String EVENTUAL = "loose";

  private final LocalCluster cluster;
  private final KvClient client;
  private final String keyspace;
  private final Consumer<String> progress;
  private final Histogram pausesMicros = new Histogram(3);

  Kills(LocalCluster cluster, KvClient client, String keyspace, Consumer<String> progress) {
    this.cluster = cluster;
    this.client = client;
    this.keyspace = keyspace;
    this.progress = progress;
  }

  /**
   * Creates an eventual pool, repeatedly kills the node that coordinates the most of its shards,
   * and returns a summary.
   */
  static String eventual(
      LocalCluster cluster, KvClient client, Consumer<String> progress, int kills)
      throws IOException, InterruptedException {
    client.admin().createPool(EVENTUAL, PoolMode.EVENTUAL, 0, "");
    client.admin().createKeyspace(EVENTUAL, EVENTUAL, RouteRule.whole());
    Kills run = new Kills(cluster, client, EVENTUAL, progress);
    Map<Long, ShardWriter> writers = run.writers();
    run.run(kills, writers);
    return "%s kills in an eventual pool: %s; %s calls failed"
        .formatted(kills, run.describeFailovers(), sum(writers, ShardWriter::failed));
  }

  /** Kills the busiest leader {@code kills} times and returns a summary. */
  String run(int kills) throws IOException, InterruptedException {
    CounterWatcher watcher = new CounterWatcher(client.keyspace(keyspace), Bytes.utf8(PREFIX));
    Map<Long, ShardWriter> writers = writers();
    try {
      run(kills, writers);
    } finally {
      watcher.close();
    }
    return "%s kills: %s; %s calls failed (%s in doubt); %s acknowledged writes lost; a watch delivered %s changes (%s missing, %s repeated)"
        .formatted(
            kills,
            describeFailovers(),
            sum(writers, ShardWriter::failed),
            sum(writers, ShardWriter::inDoubt),
            sum(writers, ShardWriter::lost),
            watcher.changes(),
            sum(writers, writer -> watcher.missing(writer.key(), writer.acknowledged())),
            watcher.repeated());
  }

  private void run(int kills, Map<Long, ShardWriter> writers)
      throws IOException, InterruptedException {
    try {
      Recovery.await(client.admin());
      for (int i = 1; i <= kills; i++) {
        String victim = busiest();
        List<ShardWriter> affected =
            ledBy(victim).stream().map(shard -> writers.get(shard.group())).toList();
        long at = System.nanoTime();
        List<CompletableFuture<Long>> next = new ArrayList<>();
        affected.forEach(writer -> next.add(writer.nextAfter(at)));
        cluster.kill(victim);
        for (CompletableFuture<Long> write : next) {
          pausesMicros.recordValue(
              (Runner.await(write, "waiting for the first write after a kill") - at) / 1_000);
        }
        progress.accept(
            "kill %s of %s: %s, which led %s shards; longest unavailability so far %s ms"
                .formatted(i, kills, victim, next.size(), millis(pausesMicros.getMaxValue())));
        cluster.restart(victim);
        Recovery.await(client.admin());
      }
    } finally {
      for (ShardWriter writer : writers.values()) {
        writer.close();
      }
    }
  }

  /** Starts one writer per shard, each with a key in that shard, and returns them by Raft group. */
  private Map<Long, ShardWriter> writers() {
    ShardMap map = client.admin().map();
    ShardMap.KeyspaceRoute route = map.keyspace(keyspace);
    int shards = map.shards(route, KeyRange.all()).size();
    Map<Long, ShardWriter> writers = new HashMap<>();
    for (int i = 0; writers.size() < shards; i++) {
      Bytes key = Bytes.utf8(PREFIX + i);
      writers.computeIfAbsent(
          map.shard(route, key).group(), group -> new ShardWriter(client.keyspace(keyspace), key));
    }
    return writers;
  }

  private String busiest() {
    Map<String, Integer> leads = new TreeMap<>();
    cluster.nodes().forEach(node -> leads.put(node, ledBy(node).size()));
    return leads.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow().getKey();
  }

  private List<ShardMap.Shard> ledBy(String node) {
    ShardMap map = client.admin().map();
    return map.shards(map.keyspace(keyspace), KeyRange.all()).stream()
        .filter(shard -> node.equals(shard.leader()))
        .toList();
  }

  private String describeFailovers() {
    return "%s shard failovers, time to the next write p50 %s, p95 %s, max %s ms"
        .formatted(
            pausesMicros.getTotalCount(),
            millis(pausesMicros.getValueAtPercentile(50)),
            millis(pausesMicros.getValueAtPercentile(95)),
            millis(pausesMicros.getMaxValue()));
  }

  private static long sum(Map<Long, ShardWriter> writers, ToLongFunction<ShardWriter> metric) {
    return writers.values().stream().mapToLong(metric).sum();
  }

  private static String millis(long micros) {
    return Numbers.digits(micros / 1e3);
  }
}
