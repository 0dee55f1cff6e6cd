package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The records that a saved index accounts for: those that existed when its save began. */
final class Coverage {
  static final Coverage NONE = new Coverage(List.of(), 0, 0);

  private final @Nullable Segment[] segments;
  private final long activeId;
  private final int end;

  /** Covers all of {@code covered}, except the active segment's records from {@code end} on. */
  Coverage(List<Segment> covered, long activeId, int end) {
    this.segments = SegmentSet.arrayOf(covered);
    this.activeId = activeId;
    this.end = end;
  }

  boolean covers(long address) {
    Segment segment = SegmentSet.at(segments, address);
    return segment != null && (segment.id != activeId || Address.offset(address) < end);
  }

  /** Moves the covered ones among the first {@code size} entries to the front, and counts them. */
  int retain(long[] entries, int size) {
    int kept = 0;
    for (int i = 0; i < size; i++) {
      if (covers(entries[i] & Address.MASK)) {
        entries[kept++] = entries[i];
      }
    }
    return kept;
  }

  /** Returns the offset at which the records that are not covered begin. */
  int endIn(Segment segment) {
    if (SegmentSet.at(segments, segment.address(0)) != segment) {
      return 0;
    }
    return segment.id == activeId ? end : segment.limit();
  }
}
