package dev.quoin.kv.core.state;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The deletions that have reached a replica long after their time, as in a handoff. The other
 * replicas may not have them yet, so they are purged only after the deletions that were due next
 * when they arrived. Other tombstones do not wait for them. Not thread-safe.
 */
public final class LateDeletions {
  private static final int MAX_SPANS = 1_024;

  /**
   * The hybrid times from a first one up to {@code last}, which wait until {@code due} is settled.
   */
  private record Span(long last, long due) {}

  /** By their first time. They do not overlap. */
  private final NavigableMap<Long, Span> spans = new TreeMap<>();

  private long due;

  /**
   * Follows the progress of the replicas.
   *
   * @param newDue the hybrid time before which the peers are being asked to confirm deletions. One
   *     that arrives from now on is late if it is older
   * @param settled the latest such time that they have confirmed
   */
  public void advance(long newDue, long settled) {
    due = Math.max(due, newDue);
    spans.values().removeIf(span -> span.due < settled);
  }

  /** Records a deletion or an expiry that was just merged. */
  void add(long time) {
    if (time >= due) {
      return;
    }
    Map.Entry<Long, Span> below = spans.floorEntry(time);
    if (below != null && (time <= below.getValue().last || spans.size() == MAX_SPANS)) {
      spans.put(below.getKey(), new Span(Math.max(time, below.getValue().last), due));
    } else {
      long last = spans.size() == MAX_SPANS ? spans.pollFirstEntry().getValue().last : time;
      spans.put(time, new Span(last, due));
    }
  }

  /** Returns whether a tombstone with this hybrid time must stay. */
  boolean holds(long time) {
    Map.Entry<Long, Span> below = spans.floorEntry(time);
    return below != null && time <= below.getValue().last;
  }
}
