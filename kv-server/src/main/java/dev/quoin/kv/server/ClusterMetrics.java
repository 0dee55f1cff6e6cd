package dev.quoin.kv.server;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterHealth;
import dev.quoin.kv.cluster.EventualPoolStatus;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.internal.status.LatencyBuckets;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.internal.status.ResourceUse;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.ReplicaStatus;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Records a cluster node's replication metrics in a Micrometer registry: the timers {@code
 * quoin.raft.log.sync}, {@code quoin.raft.apply} and {@code quoin.raft.read.round}, {@code
 * quoin.raft.entry.commands} (commands per log entry), {@code quoin.raft.leader.changes}, and
 * gauges of the replicas' state.
 *
 * <p>Pass an instance to {@link NodeParts#listener}, start the node, and then call {@link #watch}
 * with the node's cluster.
 */
public final class ClusterMetrics implements ClusterListener {
  private static final String PREFIX = "quoin.raft.";

  private final MeterRegistry registry;
  private final Timer syncs;
  private final Timer applies;
  private final Timer readRounds;
  private final DistributionSummary commands;
  private final Counter leaderChanges;
  private final Counter differences;
  private final Counter repairedEntries;
  private final Counter repairBytes;

  /** Registers the timers and counters in {@code registry}. */
  public ClusterMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.syncs = timer("log.sync", "Time to sync the replication log to disk");
    this.applies = timer("apply", "Time to apply a batch of committed entries");
    this.readRounds =
        timer("read.round", "Time to confirm leadership for a batch of linearizable reads");
    this.commands =
        DistributionSummary.builder(PREFIX + "entry.commands")
            .description("Commands per log entry")
            .register(registry);
    this.leaderChanges =
        Counter.builder(PREFIX + "leader.changes")
            .description("Leader changes seen by replicas on this node")
            .register(registry);
    this.differences =
        Counter.builder(PREFIX + "differences")
            .description("Comparisons by this node that found replicas of a shard to differ")
            .register(registry);
    this.repairedEntries =
        Counter.builder("quoin.eventual.repaired.entries")
            .description(
                "Missed writes in eventual pools that this node repaired from other replicas")
            .register(registry);
    this.repairBytes =
        Counter.builder("quoin.eventual.repair.bytes")
            .description(
                "Bytes transferred to find the writes that this node missed in eventual pools")
            .baseUnit("bytes")
            .register(registry);
  }

  private Timer timer(String name, String description) {
    return Timer.builder(PREFIX + name)
        .description(description)
        .serviceLevelObjectives(LatencyBuckets.latencies())
        .register(registry);
  }

  /**
   * Registers gauges for a cluster, which are removed when the cluster is closed.
   *
   * <p>Under {@code quoin.raft} they report the number of {@code replicas} on this node, how many
   * of them are {@code leaders}, are {@code leaderless} or {@code sick}, or are installing a
   * snapshot ({@code catching.up}), the largest {@code commit.lag} and {@code apply.lag} in
   * entries, and {@code log.bytes}. Gauges under {@code quoin.cluster} report the cluster's health
   * and clocks and how full this node is, and those under {@code quoin.eventual} the state of
   * eventual pools.
   */
  @Internal
  public void watch(Cluster cluster) {
    Gauges<CachedValue<List<ReplicaStatus>>> gauges =
        new Gauges<>(registry, PREFIX, cluster.node(), new CachedValue<>(cluster::replicas))
            .add("replicas", "Replicas on this node", cached -> cached.get().size())
            .add(
                "leaders",
                "Replicas on this node that lead their group",
                cached -> count(cached, r -> r.role() == ReplicaStatus.Role.LEADER))
            .add(
                "leaderless",
                "Replicas on this node that have no known leader",
                cached -> count(cached, r -> r.leader() == null))
            .add(
                "catching.up",
                "Replicas on this node that are installing a snapshot or are sick",
                cached -> count(cached, ReplicaStatus::catchingUp))
            .add(
                "sick",
                "Replicas on this node that are stalled, damaged or out of disk space",
                cached ->
                    cluster.replicaHealth().values().stream().filter(ReplicaHealth::isSick).count())
            .add(
                "unrepaired",
                "Shards in which the scrub of this node has found a fault that no rebuild repairs",
                cached -> cluster.findings().size())
            .add(
                "commit.lag",
                "Largest number of entries that a replica has appended but not seen committed",
                cached -> maxOf(cached, r -> r.lastIndex() - r.commitIndex()))
            .add(
                "apply.lag",
                "Largest number of committed entries that a replica has not applied yet",
                cached -> maxOf(cached, r -> r.commitIndex() - r.appliedIndex()))
            .add("log.bytes", "Size of the replication log on disk", cached -> cluster.logBytes());
    cluster.whenClosed(gauges::remove);
    watchEventualPools(cluster);
    watchHealth(cluster);
    watchResources(cluster);
  }

  private void watchResources(Cluster cluster) {
    CachedValue<Map<String, ResourceUse>> uses = new CachedValue<>(() -> NodeFullness.of(cluster));
    ResourceUse unlimited = new ResourceUse(0, Long.MAX_VALUE, 0, ResourceUse.OK);
    for (String resource : ResourceUse.RESOURCES) {
      Function<CachedValue<Map<String, ResourceUse>>, ResourceUse> use =
          cached -> cached.get().getOrDefault(resource, unlimited);
      Tags tags = Tags.of("node", cluster.node(), "resource", resource);
      Gauges<CachedValue<Map<String, ResourceUse>>> gauges =
          new Gauges<>(registry, "quoin.cluster.resource.", tags, uses)
              .add(
                  "used.bytes",
                  "Memory or disk space that this node's data uses",
                  cached -> use.apply(cached).usedBytes())
              .add(
                  "limit.bytes",
                  "Memory or disk space that this node's data may use",
                  cached -> limit(use.apply(cached)))
              .add(
                  "full",
                  "1 while the cluster rejects writes that add data to this node's shards",
                  cached -> use.apply(cached).state().equals(ResourceUse.FULL) ? 1 : 0);
      cluster.whenClosed(gauges::remove);
    }
  }

  private static double limit(ResourceUse use) {
    return use.limitBytes() == Long.MAX_VALUE ? Double.POSITIVE_INFINITY : use.limitBytes();
  }

  private void watchHealth(Cluster cluster) {
    Gauges<CachedValue<ClusterHealth>> gauges =
        new Gauges<>(registry, "quoin.cluster.", cluster.node(), new CachedValue<>(cluster::health))
            .add(
                "nodes.unreachable",
                "Cluster members that this node cannot reach",
                cached -> cached.get().unreachable().size())
            .add(
                "groups.degraded",
                "Groups that lack a replica or have one on an unreachable node",
                cached -> cached.get().degraded().size())
            .add(
                "groups.without.majority",
                "Groups whose reachable replicas are no majority",
                cached -> cached.get().withoutMajority().size())
            .add(
                "groups.crowded",
                "Groups that would lose their majority with one zone",
                cached -> cluster.catalog().crowdedGroups().size())
            .add(
                "groups.pinned",
                "Groups that are neither moved nor repaired, because a move was cancelled",
                cached -> cluster.catalog().pinned().size())
            .add(
                "moves",
                "Replicas that are being moved",
                cached -> cluster.catalog().moves().size())
            .add(
                "splits",
                "Pools whose split has not reached its cutover",
                cached ->
                    cluster.catalog().lineage().splits().stream()
                        .filter(split -> split.cutover() == 0)
                        .count())
            .add(
                "nodes.lost",
                "Nodes that stay down, and whose replicas are rebuilt elsewhere",
                cached ->
                    cluster.catalog().nodes().values().stream()
                        .filter(node -> node.traits().isLost())
                        .count())
            .add(
                "keyspaces.over.quota",
                "Keyspaces that reject writes because of their quota",
                cached ->
                    cluster.catalog().quotas().values().stream()
                        .filter(quota -> quota.isExceeded())
                        .count())
            .add(
                "clock.skew.seconds",
                "How far this node's clock is ahead of the majority's",
                cached -> cluster.time().skewMillis() / 1e3)
            .add(
                "clock.ignored",
                "1 while this node's clock skew exceeds max-clock-skew",
                cached -> cluster.warnings().containsKey("clock") ? 1 : 0)
            .add(
                "time.lead.seconds",
                "How far hybrid time is ahead of the majority's clock",
                cached -> cluster.time().leadMillis() / 1e3);
    cluster.whenClosed(gauges::remove);
  }

  private void watchEventualPools(Cluster cluster) {
    CachedValue<Collection<EventualPoolStatus>> pools =
        new CachedValue<>(() -> cluster.eventualStatus().values());
    Gauges<CachedValue<Collection<EventualPoolStatus>>> gauges =
        new Gauges<>(registry, "quoin.eventual.", cluster.node(), pools)
            .add(
                "coordinated",
                "Eventual shards that this node coordinates",
                cached -> cached.get().stream().mapToInt(EventualPoolStatus::coordinated).sum())
            .add(
                "behind",
                "Eventual replicas on this node that are catching up",
                cached -> cached.get().stream().mapToInt(EventualPoolStatus::behind).sum())
            .add(
                "suspects",
                "Nodes with eventual replicas that this node cannot reach",
                cached ->
                    cached.get().stream()
                        .flatMap(pool -> pool.suspects().stream())
                        .distinct()
                        .count())
            .add(
                "comparison.age.seconds",
                "Longest time since an eventual replica was last fully compared with its peers",
                cached ->
                    cached.get().stream()
                        .mapToDouble(ClusterMetrics::comparisonAge)
                        .max()
                        .orElse(0));
    cluster.whenClosed(gauges::remove);
  }

  private static double comparisonAge(EventualPoolStatus pool) {
    Duration age = pool.sinceComparison();
    return age == null ? 0 : age.toMillis() / 1e3;
  }

  private static double count(
      CachedValue<List<ReplicaStatus>> replicas, Predicate<ReplicaStatus> which) {
    return replicas.get().stream().filter(which).count();
  }

  private static double maxOf(
      CachedValue<List<ReplicaStatus>> replicas, ToDoubleFunction<ReplicaStatus> metric) {
    return replicas.get().stream().mapToDouble(metric).max().orElse(0);
  }

  @Override
  public void logSynced(long nanos) {
    syncs.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void ledBy(long group, @Nullable String leader, int term) {
    if (leader != null) {
      leaderChanges.increment();
    }
  }

  @Override
  public void proposed(int count, int bytes) {
    commands.record(count);
  }

  @Override
  public void applied(int entries, long nanos) {
    applies.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void repaired(long group, String node, int entries, long bytes) {
    repairedEntries.increment(entries);
    repairBytes.increment((double) bytes);
  }

  @Override
  public void readRound(int reads, long nanos) {
    readRounds.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void replicasDiffer(long group) {
    differences.increment();
  }
}
