package dev.quoin.kv.server;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterHealth;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.internal.Units;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Clock;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;

/** Logs the peers that a node loses and regains, and the changes of leaders. Not thread-safe. */
final class ClusterLog {
  static final System.Logger LOG = System.getLogger(Cluster.class.getName());

  /** Nodes that start together need not report each other as lost. */
  private static final Duration START_GRACE = Duration.ofSeconds(15);

  /** Leaders are logged once they have settled, or else after this many samples. */
  private static final int MAX_UNSETTLED_SAMPLES = 15;

  private static final int SETTLED_SAMPLES = 2;
  private static final String NO_LEADER = "";

  private final Cluster cluster;
  private final Clock clock;
  private final long startedNanos;
  private final LayoutLog layout;

  private final Set<String> seenPeers = new HashSet<>();
  private final Map<String, Long> absentSinceNanos = new HashMap<>();
  private final Set<String> lostPeers = new TreeSet<>();

  private Map<Long, String> loggedLeaders = Map.of();
  private Map<Long, String> lastLeaders = Map.of();
  private int unchangedSamples;
  private int unloggedSamples;

  ClusterLog(Cluster cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
    this.startedNanos = clock.nanos();
    this.layout = new LayoutLog(cluster, clock);
  }

  /** Logs what has changed since the last call. */
  void sample() {
    CatalogState catalog = cluster.catalog();
    if (catalog.isBootstrapped()) {
      layout.update(catalog);
      CatalogState.Node self = catalog.nodes().get(cluster.node());
      if (self != null && self.isMember()) {
        logPeers(catalog);
        logLeaders(catalog);
      }
    }
  }

  private void logPeers(CatalogState catalog) {
    ClusterHealth health = cluster.health();
    long now = clock.nanos();
    for (CatalogState.Node peer : catalog.nodes().values()) {
      String name = peer.name();
      if (name.equals(cluster.node()) || !health.unreachable().contains(name)) {
        seenPeers.add(name);
        Long since = absentSinceNanos.remove(name);
        if (lostPeers.remove(name) && since != null && peer.isMember()) {
          LOG.log(
              Level.INFO, "node %s is back after %s".formatted(name, Units.seconds(now - since)));
        }
      } else {
        // One silent sample may only show that this process was paused.
        boolean wasAbsent = absentSinceNanos.putIfAbsent(name, now) != null;
        boolean isStopped = cluster.stoppedNodes().contains(name);
        boolean isExpected =
            seenPeers.contains(name) || now - startedNanos >= START_GRACE.toNanos();
        if ((wasAbsent || isStopped) && isExpected && lostPeers.add(name)) {
          LOG.log(
              peer.traits().isInMaintenance() ? Level.INFO : Level.WARNING,
              "lost contact with node %s, which %s; groups with too few replicas: %s, without a majority: %s"
                  .formatted(
                      name,
                      isStopped ? "refuses connections" : "does not respond",
                      health.degraded().size(),
                      health.withoutMajority().size()));
        }
      }
    }
  }

  private void logLeaders(CatalogState catalog) {
    Map<Long, String> leaders = new HashMap<>();
    for (ShardMap.Pool pool : cluster.shardMap().pools().values()) {
      for (ShardMap.Shard shard : pool.shards()) {
        if (!catalog.isEventual(shard.group())) {
          leaders.put(shard.group(), Objects.requireNonNullElse(shard.leader(), NO_LEADER));
        }
      }
    }
    unchangedSamples = leaders.equals(lastLeaders) ? unchangedSamples + 1 : 0;
    unloggedSamples = leaders.equals(loggedLeaders) ? 0 : unloggedSamples + 1;
    lastLeaders = leaders;
    if (unloggedSamples >= (unchangedSamples >= SETTLED_SAMPLES ? 1 : MAX_UNSETTLED_SAMPLES)) {
      long changed =
          leaders.entrySet().stream()
              .filter(each -> !each.getValue().equals(loggedLeaders.get(each.getKey())))
              .count();
      LOG.log(
          Level.INFO,
          "the leaders of %s of %s groups changed: %s"
              .formatted(changed, leaders.size(), describe(leaders)));
      loggedLeaders = leaders;
      unloggedSamples = 0;
    }
  }

  private static String describe(Map<Long, String> leaders) {
    Map<String, Integer> counts = new TreeMap<>();
    leaders.values().forEach(node -> counts.merge(node, 1, Integer::sum));
    StringJoiner text = new StringJoiner(", ");
    counts.forEach((node, count) ->
        text.add(
            (node.equals(NO_LEADER) ? "no node" : node)
                + " leads "
                + count
                + (node.equals(leaders.get(CatalogState.CATALOG_GROUP))
                    ? " (with the catalog)"
                    : "")));
    return text.toString();
  }
}
