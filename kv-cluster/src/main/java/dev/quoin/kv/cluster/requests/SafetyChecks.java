package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses an operator's command that is not safe now, with CONDITION_FAILED. Each check waits
 * briefly, because the last command may have caused an election, or started a node whose heartbeat
 * has yet to arrive. Thread-safe and non-blocking.
 */
record SafetyChecks(Cluster cluster, Clock clock, Scheduler scheduler) {
  private static final Duration MAX_WAIT = Duration.ofSeconds(3);
  private static final Duration PAUSE = Duration.ofMillis(50);

  CompletableFuture<Void> maintenance(String node, long deadlineNanos) {
    return check(
        () -> cluster.redundancy().maintenanceObstacles(node),
        "some groups would have no up-to-date majority without node " + node,
        "start or add other nodes, and wait until they are ready",
        deadlineNanos);
  }

  CompletableFuture<Void> drain(String node, long deadlineNanos) {
    CatalogState.Node known = cluster.catalog().nodes().get(node);
    boolean isUp = known != null && known.state() == CatalogState.NodeState.UP;
    return check(
        () -> isUp ? cluster.redundancy().drainObstacles(node) : List.of(),
        "some groups would have no up-to-date majority without node " + node,
        "repair those groups first, or use --force and keep the node running until it is drained",
        deadlineNanos);
  }

  /** The catalog's own check misses a node that was rolled back, and that this node is too old. */
  CompletableFuture<Void> finishUpgrade(long deadlineNanos) {
    return check(
        this::olderNodes,
        "the upgrade cannot be finished",
        "upgrade the remaining nodes first",
        deadlineNanos);
  }

  /**
   * Refuses the cluster's first key limit above 480 bytes, unless the engine of every member holds
   * long keys. From then on, a node with another engine stops before it joins.
   */
  CompletableFuture<Void> keyLimit(int bytes, long deadlineNanos) {
    if (!KeyspaceLimits.allowsLongKeys(bytes)
        || cluster.catalog().keyspaces().values().stream()
            .anyMatch(each -> KeyspaceLimits.allowsLongKeys(each.keyLimitBytes()))) {
      return CompletableFuture.completedFuture(null);
    }
    return check(
            () ->
                members(null).stream()
                    .map(name -> "node " + name + " has not reported its engine")
                    .toList(),
            "a key limit of %s bytes needs an engine that holds such keys on every node"
                .formatted(bytes),
            "start that node, or remove it",
            deadlineNanos)
        .thenRun(() -> {
          List<String> small = members(false);
          if (!small.isEmpty()) {
            throw KvException.notApplied(
                ErrorCode.UNSUPPORTED,
                "the key limit cannot be %s bytes, because the engine of %s holds keys of at most 480 bytes; restart one such node at a time with an empty directory and the engine mmap or rocks"
                    .formatted(bytes, String.join(", ", small)));
          }
        });
  }

  /** Returns the names of the members whose report on long keys is the given one. */
  private List<String> members(@Nullable Boolean holdsLongKeys) {
    return cluster.catalog().nodes().values().stream()
        .filter(
            node -> node.isMember() && Objects.equals(cluster.holdsLongKeys(node), holdsLongKeys))
        .map(CatalogState.Node::name)
        .toList();
  }

  private List<String> olderNodes() {
    Map<String, Integer> levels = new TreeMap<>(cluster.runningLevels());
    levels.keySet().removeIf(name -> !isRegistered(name));
    int highest = levels.values().stream().reduce(Feature.LATEST_LEVEL, Math::max);
    return levels.entrySet().stream()
        .filter(node -> node.getValue() < highest)
        .map(node -> "node " + node.getKey() + " runs an older release")
        .toList();
  }

  private boolean isRegistered(String name) {
    CatalogState.Node node = cluster.catalog().nodes().get(name);
    return node != null && node.state() != CatalogState.NodeState.REMOVED;
  }

  private CompletableFuture<Void> check(
      Supplier<List<String>> obstacles, String problem, String remedy, long deadlineNanos) {
    long now = clock.nanos();
    return await(obstacles, now + Math.min(MAX_WAIT.toNanos(), (deadlineNanos - now) / 2))
        .thenAccept(left -> {
          if (!left.isEmpty()) {
            throw KvException.notApplied(
                ErrorCode.CONDITION_FAILED,
                "%s (%s); %s".formatted(problem, String.join("; ", left), remedy));
          }
        });
  }

  private CompletableFuture<List<String>> await(Supplier<List<String>> obstacles, long endNanos) {
    List<String> found = obstacles.get();
    if (found.isEmpty() || clock.nanos() - endNanos >= 0) {
      return CompletableFuture.completedFuture(found);
    }
    CompletableFuture<Void> paused = new CompletableFuture<>();
    scheduler.schedule(() -> paused.complete(null), PAUSE);
    return paused.thenCompose(over -> await(obstacles, endNanos));
  }
}
