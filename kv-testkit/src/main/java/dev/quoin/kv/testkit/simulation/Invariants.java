package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.spi.message.ReplicaStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What must hold at every moment, whatever happens: a term has one leader; nothing is applied that
 * is not committed; whoever leads has everything that was ever committed, and notices soon that
 * another one does.
 */
final class Invariants {
  /** For how many looks a leader may lead on beside a later one: two and a half seconds. */
  private static final int MAX_LOOKS_BESIDE = 50;

  private final Trace trace;

  /** Who leads a group in a term, by both. */
  private final Map<String, String> leaders = new HashMap<>();

  /** The latest term in which a group has had a leader. */
  private final Map<Long, Integer> latest = new HashMap<>();

  /** For how many looks a node has led a group in an earlier one. */
  private final Map<String, Integer> beside = new HashMap<>();

  /** The last entry of each group that some replica knew to be committed. */
  private final Map<Long, Committed> committed = new HashMap<>();

  /**
   * An entry that is committed.
   *
   * @param term a term in which it was
   */
  private record Committed(long index, int term) {}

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
          "group %s has two leaders in term %s: %s, and %s as %s says"
              .formatted(group, term, before, leader, witness),
          null);
    }
  }

  /**
   * Looks at the replicas of one node.
   *
   * @param isPaused whether the node can notice nothing now
   */
  void look(String node, List<ReplicaStatus> replicas, boolean isPaused) {
    for (ReplicaStatus replica : replicas) {
      lookWhoLeads(node, replica, isPaused);
      // Its own log may end before that: a majority of others had it, and its engine was synced.
      if (replica.appliedIndex() > replica.commitIndex()) {
        broken("%s has applied what is not committed: %s".formatted(node, replica), null);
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

  private void lookWhoLeads(String node, ReplicaStatus replica, boolean isPaused) {
    String place = node + "/" + replica.group();
    int last = latest.getOrDefault(replica.group(), 0);
    if (isPaused || !node.equals(replica.leader()) || replica.term() >= last) {
      beside.remove(place);
    } else if (beside.merge(place, 1, Integer::sum) == MAX_LOOKS_BESIDE) {
      broken(
          "%s leads on, though there is a leader of term %s: %s".formatted(node, last, replica),
          null);
    }
  }

  void broken(String what, @Nullable Throwable cause) {
    trace.say("VIOLATION: " + what + (cause == null ? "" : ": " + cause));
    if (violation == null) {
      violation = new AssertionError(what, cause);
    }
  }

  /** Fails with the first thing that did not hold. */
  void check() {
    if (violation != null) {
      throw violation;
    }
  }
}
