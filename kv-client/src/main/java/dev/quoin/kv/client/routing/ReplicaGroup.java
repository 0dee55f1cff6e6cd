package dev.quoin.kv.client.routing;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Outage;
import dev.quoin.kv.client.call.WaitingCalls;
import dev.quoin.kv.client.pool.Node;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The client's view of a shard's replicas: their nodes, the presumed leader, and the calls that are
 * waiting for a leader. The same instance is reused for successive shard maps. Thread-safe.
 */
final class ReplicaGroup {
  /** How long to wait for a leader before trying another node, which may be able to reach it. */
  private static final long SEARCH_NANOS = Duration.ofMillis(500).toNanos();

  final long number;
  final WaitingCalls waiting;
  private final Clock clock;
  private volatile List<Node> replicas = List.of();
  private volatile @Nullable Node leader;
  private volatile boolean doubted;
  private volatile boolean lost;
  private volatile long lostNanos;
  private volatile @Nullable Outage outage;

  ReplicaGroup(long number, Platform platform) {
    this.number = number;
    this.waiting = new WaitingCalls(platform, "a leader of group " + number);
    this.clock = platform.clock();
  }

  /** Returns the replicas that have an endpoint for the client's transport; possibly none. */
  List<Node> replicas() {
    return replicas;
  }

  /**
   * Updates the group from a new shard map.
   *
   * @param hint the leader according to the map, or null; ignored if it is unavailable and a leader
   *     is already known
   */
  void update(List<Node> nodes, @Nullable Node hint) {
    replicas = nodes;
    if (hint != null && (leader == null || !hint.isUnavailable())) {
      setLeader(hint);
    }
  }

  /** Records whether a shard map names a leader, or that a leader has served a call. */
  void reportLeader(boolean exists) {
    if (exists != (outage == null)) {
      outage =
          exists
              ? null
              : new Outage(
                  clock.nanos(),
                  KvException.notApplied(
                      ErrorCode.UNAVAILABLE,
                      "group "
                          + number
                          + " has no leader, and has probably lost the majority of its replicas; see `kv status`"));
    }
  }

  /**
   * Returns the group's outage, or null. Only a replica is sure to learn of a new leader, so there
   * is none while the client reaches no replica.
   */
  @Nullable Outage outage() {
    Outage current = outage;
    return current != null && replicas.stream().anyMatch(node -> node.outage() == null)
        ? current
        : null;
  }

  /** Returns whether calls fail at once until a shard map names a leader. */
  boolean needsProbes() {
    Outage current = outage;
    return current != null && current.failsCalls();
  }

  void setLeader(Node node) {
    leader = node;
    doubted = false;
    waiting.clearFailures();
  }

  /** Records that the presumed leader redirected a call or did not respond. */
  void doubtLeader(Node node) {
    if (leader == node) {
      doubted = true;
    }
  }

  /** Returns the last known leader, even if it is in doubt, or null if there has been none. */
  @Nullable Node lastLeader() {
    return leader;
  }

  /** Returns the leader, or null if it is unknown, in doubt or unavailable. */
  @Nullable Node leader() {
    Node known = leader;
    if (known != null && !doubted && !known.isUnavailable()) {
      if (lost) {
        lost = false;
      }
      return known;
    }
    if (!lost) {
      lostNanos = clock.nanos();
      lost = true;
    }
    return null;
  }

  /** Returns whether the leader has been missing for so long that calls should go to any node. */
  boolean isLeaderOverdue() {
    return lost && clock.nanos() - lostNanos >= SEARCH_NANOS;
  }
}
