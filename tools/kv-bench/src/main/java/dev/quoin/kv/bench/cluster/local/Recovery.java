package dev.quoin.kv.bench.cluster.local;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.routing.ShardMap;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Detects when a cluster has recovered from a fault. */
public final class Recovery {
  /**
   * The number of entries by which a healthy replica may lag. Replicas are queried at slightly
   * different times while writes continue.
   */
  private static final long MAX_LAG_ENTRIES = 500;

  /** The number of replicas per shard, if the cluster has at least that many nodes. */
  private static final int REPLICAS = 3;

  private static final long PAUSE_MILLIS = 100;
  private static final long TIMEOUT_NANOS = 120_000_000_000L;

  private Recovery() {}

  /** Waits up to two minutes until {@link #isRecovered(ClusterAdmin)} holds. */
  public static void await(ClusterAdmin admin) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    while (!isRecovered(admin)) {
      if (System.nanoTime() - begun > TIMEOUT_NANOS) {
        throw new IOException("the cluster did not recover within 120 s");
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
  }

  /** Returns whether every shard has a leader and all of its replicas have caught up. */
  public static boolean isRecovered(ClusterAdmin admin) {
    try {
      Map<String, Optional<List<ReplicaStatus>>> statuses = admin.replicas();
      Map<Long, Long> committed = new HashMap<>();
      statuses
          .values()
          .forEach(node ->
              node.ifPresent(all ->
                  all.forEach(
                      each -> committed.merge(each.group(), each.commitIndex(), Math::max))));
      int copies = Math.min(REPLICAS, statuses.size());
      return admin.map().pools().values().stream()
          .flatMap(pool -> pool.shards().stream())
          .allMatch(shard ->
              shard.replicas().size() == copies
                  && isRecovered(shard, statuses, committed.getOrDefault(shard.group(), 0L)));
    } catch (KvException e) {
      return false; // The cluster cannot serve admin requests yet.
    }
  }

  private static boolean isRecovered(
      ShardMap.Shard shard, Map<String, Optional<List<ReplicaStatus>>> statuses, long committed) {
    return shard.leader() != null
        && shard.replicas().stream()
            .allMatch(node ->
                statuses.getOrDefault(node, Optional.empty()).stream()
                    .flatMap(List::stream)
                    .anyMatch(replica ->
                        replica.group() == shard.group()
                            && replica.role() != ReplicaStatus.Role.LEARNER
                            && !replica.catchingUp()
                            && replica.appliedIndex() >= committed - MAX_LAG_ENTRIES));
  }
}
