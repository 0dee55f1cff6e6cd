package dev.quoin.kv.storage.mmap.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.internal.engine.PageCache;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The segments in use, in an open-addressing table by slot that is at most half full. The array is
 * copy-on-write, so readers need no lock; it changes only when a segment is added or retired.
 */
public final class SegmentSet implements LongSupplier {
  private volatile @Nullable Segment[] segments = new Segment[1];

  @GuardedBy("this")
  private int count;

  /** Returns the segment of an address, or null if the address is stale and its segment retired. */
  public @Nullable Segment at(long address) {
    return at(segments, address);
  }

  public static @Nullable Segment at(@Nullable Segment[] segments, long address) {
    int slot = Address.slot(address);
    return segments[position(segments, slot)];
  }

  private static int position(@Nullable Segment[] table, int slot) {
    for (int i = slot; ; i++) {
      int position = i & (table.length - 1);
      Segment segment = table[position];
      if (segment == null || segment.slot == slot) {
        return position;
      }
    }
  }

  /** Returns the segment with this ID, which must be in use. */
  public Segment byId(long id) {
    Segment segment = at(Address.of((int) (id & (Address.SLOTS - 1)), 0));
    if (segment == null || segment.id != id) {
      throw new IllegalStateException("segment " + id + " is not open");
    }
    return segment;
  }

  /** Returns the table, for {@link #at(Segment[], long)}. The caller must not modify the array. */
  public @Nullable Segment[] array() {
    return segments;
  }

  /** Returns the segments in the order of their IDs. */
  public List<Segment> all() {
    List<Segment> all = new ArrayList<>();
    for (Segment segment : segments) {
      if (segment != null) {
        all.add(segment);
      }
    }
    all.sort(Comparator.comparingLong(segment -> segment.id));
    return all;
  }

  /** Returns about how many bytes the segments hold, for the {@link PageCache}. */
  @Override
  public long getAsLong() {
    long bytes = 0;
    for (Segment segment : segments) {
      bytes += segment == null ? 0 : segment.writtenBytes();
    }
    return bytes;
  }

  public synchronized void add(Segment segment) {
    if (2 * (count + 1) > segments.length) {
      rebuild(all());
    }
    @Nullable Segment[] next = segments.clone();
    next[position(next, segment.slot)] = segment;
    segments = next;
    count++;
  }

  public synchronized void remove(Collection<Segment> retired) {
    List<Segment> kept = all();
    kept.removeAll(retired);
    rebuild(kept);
  }

  @GuardedBy("this")
  private void rebuild(List<Segment> all) {
    segments = arrayOf(all);
    count = all.size();
  }

  /** Returns a table of these segments, for {@link #at(Segment[], long)}. */
  public static @Nullable Segment[] arrayOf(List<Segment> all) {
    @Nullable Segment[] table = new Segment[8 * Integer.highestOneBit(all.size() + 1)];
    for (Segment segment : all) {
      table[position(table, segment.slot)] = segment;
    }
    return table;
  }
}
