package dev.quoin.kv.bench.cluster;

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

/** Tells when a cluster has got over what was done to it. */
public final class Recovery {
  /** What a replica may be behind while writes go on, as all are not asked in one instant. */
  private static final long FEW_ENTRIES = 500;

  /** How many replicas a shard has where there are as many nodes. */
  private static final int COPIES = 3;

  private static final long PAUSE_MILLIS = 100;
  private static final long TIMEOUT_NANOS = 120_000_000_000L;

  private Recovery() {}

  /** Waits until every replica is there, and has caught up. */
  public static void await(ClusterAdmin admin) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    while (!isWhole(admin)) {
      if (System.nanoTime() - begun > TIMEOUT_NANOS) {
        throw new IOException("the cluster has not recovered within 120 s");
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
  }

  /** Returns whether every replica is there, and has caught up. */
  static boolean isWhole(ClusterAdmin admin) {
    try {
      Map<String, Optional<List<ReplicaStatus>>> answers = admin.replicas();
      Map<Long, Long> committed = new HashMap<>();
      answers
          .values()
          .forEach(
              node ->
                  node.ifPresent(
                      all ->
                          all.forEach(
                              each ->
                                  committed.merge(each.group(), each.commitIndex(), Math::max))));
      int copies = Math.min(COPIES, answers.size());
      return admin.map().pools().values().stream()
          .flatMap(pool -> pool.shards().stream())
          .allMatch(
              shard ->
                  shard.replicas().size() == copies
                      && isWhole(shard, answers, committed.getOrDefault(shard.group(), 0L)));
    } catch (KvException e) {
      return false; // It is too early to ask.
    }
  }

  private static boolean isWhole(
      ShardMap.Shard shard, Map<String, Optional<List<ReplicaStatus>>> answers, long committed) {
    return shard.leader() != null
        && shard.replicas().stream()
            .allMatch(
                node ->
                    answers.getOrDefault(node, Optional.empty()).stream()
                        .flatMap(List::stream)
                        .anyMatch(
                            replica ->
                                replica.group() == shard.group()
                                    && replica.role() != ReplicaStatus.Role.LEARNER
                                    && !replica.catchingUp()
                                    && replica.appliedIndex() >= committed - FEW_ENTRIES));
  }
}
