package dev.quoin.kv.client;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a shard, as the client knows them: where they are, which of them is thought to
 * lead, and which calls wait until that is known. Stays the same object from map to map.
 * Thread-safe.
 */
final class Group {
  /**
   * How long a leader is looked for before another node is asked, which may be able to reach it.
   */
  private static final long SEARCH_NANOS = Duration.ofMillis(500).toNanos();

  final long number;
  final WaitingCalls waiting;
  private final Clock clock;
  private volatile List<Node> replicas = List.of();
  private volatile @Nullable Node leader;
  private volatile boolean doubted;
  private volatile boolean lost;
  private volatile long lostNanos;

  Group(long number, Platform platform) {
    this.number = number;
    this.waiting = new WaitingCalls(platform, "a leader of group " + number);
    this.clock = platform.clock();
  }

  /** Returns those of its nodes that this client can name; there may be none. */
  List<Node> replicas() {
    return replicas;
  }

  /**
   * Takes over what a map says.
   *
   * @param hint who leads, or null if the map does not know; a node that cannot be reached is no
   *     news
   */
  void become(List<Node> nodes, @Nullable Node hint) {
    replicas = nodes;
    if (hint != null && (leader == null || !hint.isAway())) {
      ledBy(hint);
    }
  }

  /** Takes note that a node leads. */
  void ledBy(Node node) {
    leader = node;
    doubted = false;
    waiting.goesOn();
  }

  /** Takes note that a node was asked as the leader, and is none or gave no answer. */
  void doubt(Node node) {
    if (leader == node) {
      doubted = true;
    }
  }

  /** Returns the node that leads, or did when it was last heard of; null if none ever was. */
  @Nullable Node lastLeader() {
    return leader;
  }

  /** Returns the node that leads; null if none is known to, or if it cannot be reached. */
  @Nullable Node leader() {
    Node known = leader;
    if (known != null && !doubted && !known.isAway()) {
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

  /** Returns whether there has been no leader for so long that somebody else is to be asked. */
  boolean isGivenUp() {
    return lost && clock.nanos() - lostNanos >= SEARCH_NANOS;
  }
}
