package dev.quoin.kv.simulation.scenario;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.simulation.workload.WebShop;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks that the resources of a cluster with constant live data return to their usual level. They
 * rise and fall with compactions and purges, so the usual level is the peak of a grace period, and
 * a later measurement must only fall below it at some point.
 */
final class ResourceLevels {
  private enum Resource {
    TOMBSTONES,
    MEMORY,
    DISK
  }

  private static final double TOLERANCE = 1.25;

  /** What each shard that a split adds may take of memory and of disk, on its three replicas. */
  private static final long EMPTY_SHARD_BYTES = 3 * (400 << 10);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The grace periods until the first tombstones are purged and the level is steady. */
  private static final int WARM_UP_PERIODS = 2;

  /** The grace periods within which a level must be usual again. */
  private static final int RECOVERY_PERIODS = 3;

  /** The grace periods from the first measurement to the last, in which a steady leak doubles. */
  private static final int TOTAL_PERIODS = 4;

  private final ClusterDriver cluster;
  private final Duration grace;
  private final Map<Resource, Long> usual = new EnumMap<>(Resource.class);
  private final int usualGroups;
  private long measuredNanos;

  private ResourceLevels(ClusterDriver cluster, Duration grace) {
    this.cluster = cluster;
    this.grace = grace;
    this.usualGroups = groups();
  }

  /** Runs a healthy cluster until its levels are steady, and records them. */
  static ResourceLevels measureUsual(ClusterDriver cluster, Duration grace) {
    ResourceLevels levels = new ResourceLevels(cluster, grace);
    cluster.run(grace.multipliedBy(WARM_UP_PERIODS));
    for (long left = grace.dividedBy(INTERVAL); left > 0; left--) {
      cluster.run(INTERVAL);
      for (Resource resource : Resource.values()) {
        levels.usual.merge(resource, levels.total(resource), Math::max);
      }
    }
    if (levels.usual.containsValue(0L)) {
      throw new AssertionError("a resource cannot be measured: " + levels.usual);
    }
    levels.measuredNanos = cluster.world().time().nanos();
    cluster.world().trace().say("the usual levels are " + levels.usual);
    return levels;
  }

  /** Like {@link #awaitUsual}, but first lets a run of short events reach its minimum length. */
  void awaitUsualAtTheEnd() {
    Duration left =
        grace
            .multipliedBy(TOTAL_PERIODS)
            .minusNanos(cluster.world().time().nanos() - measuredNanos);
    cluster.run(left.isNegative() ? Duration.ZERO : left);
    awaitUsual("at the end");
  }

  /** Runs the cluster until each resource has been at its usual level. */
  void awaitUsual(String when) {
    long end = cluster.world().time().nanos() + grace.multipliedBy(RECOVERY_PERIODS).toNanos();
    for (Resource resource : Resource.values()) {
      long level = Objects.requireNonNull(usual.get(resource));
      long total = total(resource);
      for (; total > limit(resource, level); total = total(resource)) {
        if (cluster.world().time().nanos() > end) {
          throw new AssertionError(
              "%s do not level off %s: %s, where %s is usual"
                  .formatted(describe(resource), when, total, level));
        }
        cluster.run(INTERVAL);
      }
      cluster.world().trace().say("%s %s: %s".formatted(describe(resource), when, total));
    }
  }

  private double limit(Resource resource, long level) {
    long added = resource == Resource.TOMBSTONES ? 0 : (groups() - usualGroups) * EMPTY_SHARD_BYTES;
    return TOLERANCE * level + added;
  }

  private int groups() {
    return cluster.catalog().pools().values().stream().mapToInt(it -> it.groups().size()).sum();
  }

  private static String describe(Resource resource) {
    return switch (resource) {
      case TOMBSTONES -> "the tombstones";
      case MEMORY -> "the bytes of memory";
      case DISK -> "the bytes on disk";
    };
  }

  private long total(Resource resource) {
    return cluster.nodes().stream()
        .map(cluster::node)
        .filter(SimulatedNode::isRunning)
        .mapToLong(node -> measure(node, resource))
        .sum();
  }

  private long measure(SimulatedNode node, Resource resource) {
    Cluster own = Objects.requireNonNull(node.cluster());
    return switch (resource) {
      case TOMBSTONES -> node.engines().tombstones(eventualKeyspaces());
      case MEMORY -> Objects.requireNonNull(own.fullness().get(node.name)).memory().usedBytes();
      case DISK -> node.usedDiskBytes();
    };
  }

  private List<Integer> eventualKeyspaces() {
    return cluster.shardMap().keyspaces().values().stream()
        .filter(route -> route.pool().equals(WebShop.POOL))
        .map(route -> route.number())
        .toList();
  }
}
