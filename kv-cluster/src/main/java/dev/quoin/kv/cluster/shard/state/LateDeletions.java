package dev.quoin.kv.cluster.shard.state;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Protects tombstones that arrive with an old timestamp from being purged at once. Not thread-safe.
 *
 * <p>A replica purges the tombstones before a time that its peers have confirmed. But a
 * confirmation covers only the tombstones that the replica had then. If the peers have confirmed
 * 12:00, and a handoff now delivers a delete from 09:00, they may still hold that key. This class
 * remembers the times of such deletions until the peers have confirmed a later limit, which was
 * chosen after the arrival. Other tombstones are purged as usual meanwhile.
 */
public final class LateDeletions {
  private static final int MAX_SPANS = 1_024;

  /**
   * A range of late deletions, from its key in the map up to {@code last}. They stay until the
   * peers have confirmed a time after {@code due}.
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
