package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.cluster.catalog.CatalogCommand.SetLost;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Levels;
import dev.quoin.kv.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.cluster.routing.CatalogClient;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Marks the nodes that stay down or stalled as lost, so that placement rebuilds their replicas on
 * other nodes, and clears the mark when they return. Every node keeps the time, so a new catalog
 * leader does not start again. Not thread-safe.
 */
final class LostNodes {
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final System.Logger LOG = System.getLogger(LostNodes.class.getName());

  private final Clock clock;
  private final Duration delay;
  private final String self;
  private final PeerNodes peerNodes;
  private final CatalogClient catalog;
  private final Map<String, Long> downSinceNanos = new HashMap<>();
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);
  private long nextNanos;

  LostNodes(Clock clock, Duration delay, String self, PeerNodes peerNodes, CatalogClient catalog) {
    this.clock = clock;
    this.nextNanos = clock.nanos();
    this.delay = delay;
    this.self = self;
    this.peerNodes = peerNodes;
    this.catalog = catalog;
  }

  void tick(CatalogState state, boolean leadsCatalog) {
    long now = clock.nanos();
    if (now - nextNanos < 0 || state.featureLevel() < Levels.ELASTIC_POOLS) {
      return;
    }
    nextNanos = now + PERIOD.toNanos();
    Map<String, NodeHeartbeat> live = peerNodes.live();
    live.values().removeIf(node -> node.health().containsValue(ReplicaHealth.STALLED));
    for (CatalogState.Node node : state.nodes().values()) {
      String name = node.name();
      if (!node.isMember()
          || name.equals(self)
          || live.containsKey(name)
          || peerNodes.via(name) != null) {
        downSinceNanos.remove(name);
        if (leadsCatalog && node.traits().isLost()) {
          mark(name, false);
        }
      } else if (now - downSinceNanos.computeIfAbsent(name, down -> now) >= delay.toNanos()
          && leadsCatalog
          && canReplace(node, state)) {
        mark(name, true);
      }
    }
  }

  private boolean canReplace(CatalogState.Node node, CatalogState state) {
    Set<String> usable = state.usable();
    return !delay.isZero() && usable.contains(node.id()) && usable.size() > Placement.COPIES;
  }

  private void mark(String node, boolean isLost) {
    if (inFlight.isDone()) {
      inFlight =
          catalog
              .change(new SetLost(node, isLost), clock.nanos() + TIMEOUT.toNanos())
              .thenRun(() ->
                  LOG.log(
                      isLost ? System.Logger.Level.WARNING : System.Logger.Level.INFO,
                      isLost
                          ? "node {0} stays down or stalled; rebuilding its replicas on the other nodes"
                          : "node {0} is back and gets replicas again",
                      node));
    }
  }
}
