package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.spi.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the Raft invariants throughout a run: a term has at most one leader, only committed
 * entries are applied, a leader has every committed entry, and a deposed leader soon steps down. It
 * also records other violations, such as a node that stops without an injected cause. A replica
 * whose voters differ from its log stops its node, and so is one of those.
 */
public final class Invariants {
  /** For how many checks a deposed leader may keep leading: two and a half seconds. */
  private static final int MAX_STALE_CHECKS = 50;

  private final Trace trace;

  /** The leader of each group in each term, keyed by "group/term". */
  private final Map<String, String> leaders = new HashMap<>();

  /** The latest term in which each group has had a leader. */
  private final Map<Long, Integer> latest = new HashMap<>();

  /** The consecutive checks in which a node has led in a stale term, keyed by "node/group". */
  private final Map<String, Integer> staleChecks = new HashMap<>();

  /** The last entry of each group that some replica knew to be committed. */
  private final Map<Long, Committed> committed = new HashMap<>();

  /**
   * The index of a committed entry.
   *
   * @param term the term of the replica that first reported it as committed
   */
  private record Committed(long index, int term) {}

  private final List<Runnable> eventChecks = new ArrayList<>();

  private @Nullable AssertionError violation;

  Invariants(Trace trace) {
    this.trace = trace;
  }

  void ledBy(String witness, long group, @Nullable String leader, int term) {
    if (leader == null) {
      return;
    }
    latest.merge(group, term, Math::max);
    String before = leaders.putIfAbsent(group + "/" + term, leader);
    if (before == null) {
      trace.say("%s leads group %s in term %s".formatted(leader, group, term));
    } else if (!before.equals(leader)) {
      broken(
          "group %s has two leaders in term %s: %s and %s, according to %s"
              .formatted(group, term, before, leader, witness),
          null);
    }
  }

  /**
   * Checks the replicas of one node.
   *
   * @param isPaused whether the node is paused and therefore cannot learn of a new leader
   */
  void checkReplicas(String node, List<ReplicaStatus> replicas, boolean isPaused) {
    for (ReplicaStatus replica : replicas) {
      checkLeader(node, replica, isPaused);
      // Not compared with the last log index: the engine may be synced further than the local log.
      if (replica.appliedIndex() > replica.commitIndex()) {
        broken("%s has applied uncommitted entries: %s".formatted(node, replica), null);
      }
      Committed last = committed.get(replica.group());
      if (last == null || replica.commitIndex() > last.index) {
        committed.put(replica.group(), new Committed(replica.commitIndex(), replica.term()));
      } else if (node.equals(replica.leader())
          && replica.term() >= last.term
          && replica.lastIndex() < last.index) {
        broken("%s leads without entry %s: %s".formatted(node, last.index, replica), null);
      }
    }
  }

  private void checkLeader(String node, ReplicaStatus replica, boolean isPaused) {
    String place = node + "/" + replica.group();
    int last = latest.getOrDefault(replica.group(), 0);
    if (isPaused || !node.equals(replica.leader()) || replica.term() >= last) {
      staleChecks.remove(place);
    } else if (staleChecks.merge(place, 1, Integer::sum) == MAX_STALE_CHECKS) {
      broken(
          "%s still leads although there is a leader of term %s: %s".formatted(node, last, replica),
          null);
    }
  }

  public void broken(String what, @Nullable Throwable cause) {
    trace.say("VIOLATION: " + what + (cause == null ? "" : ": " + cause));
    if (violation == null) {
      violation = new AssertionError(what, cause);
    }
  }

  /** Adds a check that reports its violations with {@link #broken}. */
  public void afterEveryEvent(Runnable check) {
    eventChecks.add(check);
  }

  /** Throws the first violation, if any. */
  public void check() {
    eventChecks.forEach(Runnable::run);
    if (violation != null) {
      throw violation;
    }
  }
}
