package dev.quoin.kv.storage.mmap.segment;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The segments in use, indexed by slot. The array is copy-on-write, so readers need no lock; it
 * changes only when a segment is added or retired.
 */
public final class SegmentSet {
  private volatile @Nullable Segment[] segments = new Segment[0];

  /** Returns the segment of an address, or null if the address is stale and its segment retired. */
  public @Nullable Segment at(long address) {
    return at(segments, address);
  }

  public static @Nullable Segment at(@Nullable Segment[] segments, long address) {
    int slot = Address.slot(address);
    return slot < segments.length ? segments[slot] : null;
  }

  /** Returns the segment with this ID, which must be in use. */
  public Segment byId(long id) {
    Segment segment = at(Address.of((int) (id & (Address.SLOTS - 1)), 0));
    if (segment == null || segment.id != id) {
      throw new IllegalStateException("segment " + id + " is not open");
    }
    return segment;
  }

  /** Returns the segments indexed by slot. The caller must not modify the array. */
  public @Nullable Segment[] array() {
    return segments;
  }

  public List<Segment> all() {
    List<Segment> all = new ArrayList<>();
    for (Segment segment : segments) {
      if (segment != null) {
        all.add(segment);
      }
    }
    return all;
  }

  public synchronized void add(Segment segment) {
    @Nullable Segment[] next = Arrays.copyOf(segments, Math.max(segments.length, segment.slot + 1));
    next[segment.slot] = segment;
    segments = next;
  }

  public synchronized void remove(Collection<Segment> retired) {
    @Nullable Segment[] next = segments.clone();
    for (Segment segment : retired) {
      if (segment.slot < next.length && next[segment.slot] == segment) {
        next[segment.slot] = null;
      }
    }
    segments = next;
  }
}
