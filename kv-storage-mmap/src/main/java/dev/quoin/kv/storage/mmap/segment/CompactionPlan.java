package dev.quoin.kv.storage.mmap.segment;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Chooses the segments to compact. It reads only counters, so it is cheap to use. */
public final class CompactionPlan {
  /** Maximum segments per round. A round may need free disk space for this many. */
  public static final int ROUND = 16;

  /** Segments with a lower garbage ratio are not worth rewriting. */
  private static final double MIN_GARBAGE_RATIO = 0.05;

  private final List<Segment> sealed;
  private final long diskBytes;
  private final long oldestBirth;
  private final long secondOldestBirth;

  /**
   * Creates a plan that chooses among {@code sealed}. All other segments total {@code logBytes},
   * and their lowest {@link Segment#birthSequence} is {@code logBirth}.
   */
  public CompactionPlan(List<Segment> sealed, long logBytes, long logBirth) {
    this.sealed = sealed;
    long bytes = logBytes;
    long oldest = logBirth;
    long second = Long.MAX_VALUE;
    for (Segment segment : sealed) {
      bytes += segment.limit();
      if (segment.birthSequence() < oldest) {
        second = oldest;
        oldest = segment.birthSequence();
      } else {
        second = Math.min(second, segment.birthSequence());
      }
    }
    this.diskBytes = bytes;
    this.oldestBirth = oldest;
    this.secondOldestBirth = second;
  }

  /** Returns the number of bytes that rewriting the segment would free. */
  public long garbage(Segment segment) {
    long otherBirth = segment.birthSequence() == oldestBirth ? secondOldestBirth : oldestBirth;
    long needed = segment.lastSequence() <= otherBirth ? 0 : segment.tombstones();
    return Math.max(0, segment.limit() - SegmentHeader.BYTES - segment.live() - needed);
  }

  public long garbage() {
    long garbage = 0;
    for (Segment segment : sealed) {
      garbage += garbage(segment);
    }
    return garbage;
  }

  /** Returns whether garbage exceeds both {@code ratio} of all bytes and {@code minBytes}. */
  public boolean hasGarbage(double ratio, long minBytes) {
    long garbage = garbage();
    return garbage > minBytes && garbage > ratio * diskBytes;
  }

  /** Returns the segments with the highest garbage ratio, or none unless {@link #hasGarbage}. */
  public List<Segment> byGarbage(double ratio, long minBytes) {
    if (!hasGarbage(ratio, minBytes)) {
      return List.of();
    }
    long garbage = garbage();
    List<Segment> candidates = new ArrayList<>(sealed);
    candidates.sort(Comparator.comparingDouble(this::garbageRatio).reversed());
    List<Segment> chosen = new ArrayList<>();
    for (Segment segment : candidates) {
      if (chosen.size() == ROUND
          || garbage <= ratio / 2 * diskBytes
          || garbageRatio(segment) < MIN_GARBAGE_RATIO) {
        break;
      }
      chosen.add(segment);
      garbage -= garbage(segment);
    }
    return chosen;
  }

  private double garbageRatio(Segment segment) {
    return (double) garbage(segment) / segment.limit();
  }

  /** Returns the oldest unsorted segments, if unsorted segments hold over a fifth of all bytes. */
  public List<Segment> byDisorder() {
    List<Segment> unordered = new ArrayList<>();
    long bytes = 0;
    for (Segment segment : sealed) {
      if (!segment.header.ordered()) {
        unordered.add(segment);
        bytes += segment.limit();
      }
    }
    return unordered.size() > 1 && bytes > diskBytes / 5 ? oldest(unordered) : List.of();
  }

  /** Returns the oldest segments up to {@code lastId} that are unsorted or worth compacting. */
  public List<Segment> forFullCompaction(long lastId) {
    List<Segment> chosen = new ArrayList<>();
    for (Segment segment : sealed) {
      boolean eligible = !segment.header.ordered() || garbageRatio(segment) > MIN_GARBAGE_RATIO;
      if (segment.id <= lastId && eligible) {
        chosen.add(segment);
      }
    }
    return oldest(chosen);
  }

  /** Returns an upper bound on the bytes that compacting these segments would copy. */
  public static long bytesToCopy(List<Segment> segments) {
    return segments.stream().mapToLong(segment -> segment.live() + segment.tombstones()).sum();
  }

  /** Returns the segments that can be rewritten in {@code room} bytes, cheapest first. */
  public static List<Segment> fitting(List<Segment> segments, long room) {
    List<Segment> ordered = new ArrayList<>(segments);
    ordered.sort(Comparator.comparingLong(segment -> bytesToCopy(List.of(segment))));
    int count = 0;
    while (count < ordered.size()
        && (bytesToCopy(ordered.subList(0, count + 1)) == 0
            || bytesToCopy(ordered.subList(0, count + 1)) <= room)) {
      count++;
    }
    return ordered.subList(0, count);
  }

  private static List<Segment> oldest(List<Segment> segments) {
    segments.sort(Comparator.comparingLong(segment -> segment.id));
    return segments.subList(0, Math.min(ROUND, segments.size()));
  }
}
