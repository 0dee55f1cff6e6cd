package dev.quoin.kv.server;

import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.ClusterHealth;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.consensus.cluster.EventualPoolStatus;
import dev.quoin.kv.spi.message.ReplicaStatus;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The meters of a node's part in a cluster, in a registry of the caller's: {@code
 * quoin.raft.log.sync}, {@code quoin.raft.apply} and {@code quoin.raft.read.round} (timers), {@code
 * quoin.raft.entry.commands} (how many commands were combined), {@code quoin.raft.leader.changes},
 * and gauges of how the replicas are doing. Hand it to the node as a listener, then {@link #watch}
 * its cluster.
 */
public final class ClusterMetrics implements ClusterListener {
  private static final String PREFIX = "quoin.raft.";

  private final MeterRegistry registry;
  private final Timer syncs;
  private final Timer applies;
  private final Timer readRounds;
  private final DistributionSummary commands;
  private final Counter leaderChanges;
  private final Counter repairedEntries;
  private final Counter repairBytes;

  /** Makes meters in a registry. */
  public ClusterMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.syncs = timer("log.sync", "How long the device took to sync the log");
    this.applies = timer("apply", "How long it took to apply committed entries together");
    this.readRounds = timer("read.round", "How long rounds for linearizable reads took");
    this.commands =
        DistributionSummary.builder(PREFIX + "entry.commands")
            .description("Commands that became one entry")
            .register(registry);
    this.leaderChanges =
        Counter.builder(PREFIX + "leader.changes")
            .description("Elections that replicas on this node have seen a leader come out of")
            .register(registry);
    this.repairedEntries =
        Counter.builder("quoin.eventual.repaired.entries")
            .description("Writes of eventual pools that this node lacked and had from others")
            .register(registry);
    this.repairBytes =
        Counter.builder("quoin.eventual.repair.bytes")
            .description("What was sent to find out what this node lacked of eventual pools")
            .baseUnit("bytes")
            .register(registry);
  }

  private Timer timer(String name, String description) {
    return Timer.builder(PREFIX + name)
        .description(description)
        .serviceLevelObjectives(Buckets.latencies())
        .register(registry);
  }

  /**
   * Adds gauges that look at a cluster, until it is closed: {@code quoin.raft.replicas} and how
   * many of them lead ({@code leaders}), know of no leader ({@code leaderless}) and take over the
   * state of another one ({@code catching.up}), by how many entries the one that is worst off is
   * behind in committing ({@code commit.lag}) and in applying ({@code apply.lag}), and {@code
   * log.bytes}.
   */
  public void watch(Cluster cluster) {
    Gauges<Recent<List<ReplicaStatus>>> gauges =
        new Gauges<>(registry, PREFIX, cluster.node(), new Recent<>(cluster::replicas))
            .add("replicas", "Replicas on this node", its -> its.get().size())
            .add(
                "leaders",
                "Replicas that lead their group",
                its -> count(its, r -> r.role() == ReplicaStatus.Role.LEADER))
            .add(
                "leaderless",
                "Replicas that know of no leader",
                its -> count(its, r -> r.leader() == null))
            .add(
                "catching.up",
                "Replicas that take over the state of another one",
                its -> count(its, ReplicaStatus::catchingUp))
            .add(
                "commit.lag",
                "Entries that the replica worst off has and does not know to be committed",
                its -> most(its, r -> r.lastIndex() - r.commitIndex()))
            .add(
                "apply.lag",
                "Committed entries that the replica worst off has yet to apply",
                its -> most(its, r -> r.commitIndex() - r.appliedIndex()))
            .add("log.bytes", "What the log takes on disk", its -> cluster.logBytes());
    cluster.whenClosed(gauges::remove);
    watchEventualPools(cluster);
    watchHealth(cluster);
  }

  private void watchHealth(Cluster cluster) {
    Gauges<Recent<ClusterHealth>> gauges =
        new Gauges<>(registry, "quoin.cluster.", cluster.node(), new Recent<>(cluster::health))
            .add(
                "nodes.unreachable",
                "Members that this node does not hear",
                its -> its.get().unreachable().size())
            .add(
                "groups.degraded",
                "Groups that lack a replica or have one on an unreachable node",
                its -> its.get().degraded().size())
            .add(
                "clock.skew.seconds",
                "How far this node's clock is ahead of the majority's",
                its -> cluster.time().skewMillis() / 1e3)
            .add(
                "clock.ignored",
                "1 while this node's clock is beyond max-clock-skew",
                its -> cluster.warnings().containsKey("clock") ? 1 : 0)
            .add(
                "time.lead.seconds",
                "How far hybrid time is ahead of the majority's clock",
                its -> cluster.time().leadMillis() / 1e3);
    cluster.whenClosed(gauges::remove);
  }

  private void watchEventualPools(Cluster cluster) {
    Recent<Collection<EventualPoolStatus>> pools =
        new Recent<>(() -> cluster.eventualStatus().values());
    Gauges<Recent<Collection<EventualPoolStatus>>> gauges =
        new Gauges<>(registry, "quoin.eventual.", cluster.node(), pools)
            .add(
                "coordinated",
                "Eventual shards that this node coordinates",
                its -> its.get().stream().mapToInt(EventualPoolStatus::coordinated).sum())
            .add(
                "behind",
                "Eventual replicas on this node that are catching up",
                its -> its.get().stream().mapToInt(EventualPoolStatus::behind).sum())
            .add(
                "suspects",
                "Nodes with eventual replicas that this node does not hear",
                its ->
                    its.get().stream().flatMap(pool -> pool.suspects().stream()).distinct().count())
            .add(
                "comparison.age.seconds",
                "Time since the last full comparison of the eventual replica that is worst off",
                its ->
                    its.get().stream().mapToDouble(ClusterMetrics::comparisonAge).max().orElse(0));
    cluster.whenClosed(gauges::remove);
  }

  private static double comparisonAge(EventualPoolStatus pool) {
    Duration age = pool.sinceComparison();
    return age == null ? 0 : age.toMillis() / 1e3;
  }

  private static double count(
      Recent<List<ReplicaStatus>> replicas, Predicate<ReplicaStatus> which) {
    return replicas.get().stream().filter(which).count();
  }

  private static double most(
      Recent<List<ReplicaStatus>> replicas, ToDoubleFunction<ReplicaStatus> figure) {
    return replicas.get().stream().mapToDouble(figure).max().orElse(0);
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
}
