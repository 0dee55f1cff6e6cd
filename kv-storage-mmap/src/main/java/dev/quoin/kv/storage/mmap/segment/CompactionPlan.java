package dev.quoin.kv.storage.mmap.segment;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Chooses the segments to compact. It reads only counters, so it is cheap to use.
 *
 * <p>A tombstone is <em>pinned</em> while an older segment has dead records, one of which it may
 * hide. Pinned tombstones count as garbage. When they are most of it, the plan rewrites the
 * segments that pin them, however little those free themselves.
 */
public final class CompactionPlan {
  /** Maximum segments per round. A round may need free disk space for this many. */
  public static final int ROUND = 16;

  /** Segments with a lower garbage ratio are not worth rewriting. */
  private static final double MIN_GARBAGE_RATIO = 0.05;

  /** A segment with so little live data costs nearly nothing to add to a round. */
  private static final double NEARLY_EMPTY_RATIO = 0.02;

  private final List<Segment> sealed;
  private final long diskBytes;
  private final long logBirth;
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
      if (pinsAfter(segment) < oldest) {
        second = oldest;
        oldest = pinsAfter(segment);
      } else {
        second = Math.min(second, pinsAfter(segment));
      }
    }
    this.diskBytes = bytes;
    this.logBirth = logBirth;
    this.oldestBirth = oldest;
    this.secondOldestBirth = second;
  }

  /** Returns the sequence number after which tombstones may hide a record of a sealed segment. */
  private static long pinsAfter(Segment segment) {
    return segment.dead() == 0 ? Long.MAX_VALUE : segment.birthSequence();
  }

  private long pinned(Segment segment) {
    long otherBirth = pinsAfter(segment) == oldestBirth ? secondOldestBirth : oldestBirth;
    return segment.lastSequence() <= otherBirth ? 0 : segment.tombstones();
  }

  /** Returns whether a segment has tombstones that rewriting other segments would release. */
  private boolean awaitsRewrite(Segment segment) {
    return pinned(segment) > 0 && segment.lastSequence() <= logBirth;
  }

  private long pinnedBytes() {
    long bytes = 0;
    for (Segment segment : sealed) {
      bytes += awaitsRewrite(segment) ? segment.tombstones() : 0;
    }
    return bytes;
  }

  /** Returns the number of bytes that rewriting only this segment would free. */
  private long garbage(Segment segment) {
    return Math.max(0, segment.dead() + segment.tombstones() - pinned(segment));
  }

  /** Returns the number of bytes that compaction could free. */
  public long garbage() {
    long garbage = pinnedBytes();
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

  /** Returns the segments that reduce the garbage best, or none unless {@link #hasGarbage}. */
  public List<Segment> byGarbage(double ratio, long minBytes) {
    if (!hasGarbage(ratio, minBytes)) {
      return List.of();
    }
    long garbage = garbage();
    if (pinnedBytes() > garbage / 2) {
      return pinning(Long.MAX_VALUE);
    }
    List<Segment> chosen = new ArrayList<>();
    for (Segment segment : mostGarbage(MIN_GARBAGE_RATIO)) {
      if (garbage > ratio / 2 * diskBytes
          || segment.live() < NEARLY_EMPTY_RATIO * segment.limit()) {
        chosen.add(segment);
        garbage -= garbage(segment);
      }
    }
    return chosen;
  }

  /**
   * Returns the segments to compact on a full disk, where freeing {@code ratio} of one is
   * worthwhile.
   */
  public List<Segment> forFullDisk(double ratio) {
    List<Segment> chosen = mostGarbage(ratio);
    return chosen.isEmpty() && pinnedBytes() > ratio * diskBytes ? pinning(Long.MAX_VALUE) : chosen;
  }

  private List<Segment> mostGarbage(double minRatio) {
    // Writers keep changing the counters, and a sort needs values that stay the same.
    return sealed.stream()
        .map(segment -> Map.entry(segment, garbageRatio(segment)))
        .filter(rated -> rated.getValue() >= minRatio)
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(ROUND)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the oldest segments that pin tombstones up to {@code lastSequence}. */
  private List<Segment> pinning(long lastSequence) {
    long newest =
        Math.min(
            lastSequence,
            sealed.stream()
                .filter(this::awaitsRewrite)
                .mapToLong(Segment::lastSequence)
                .max()
                .orElse(0));
    return sealed.stream()
        .filter(segment -> pinsAfter(segment) < newest)
        .sorted(Comparator.comparingLong(Segment::birthSequence))
        .limit(ROUND)
        .toList();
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

  /**
   * Returns the next segments of a full compaction that began at this segment ID and sequence
   * number. Its own output is rewritten only to drop tombstones.
   */
  public List<Segment> forFullCompaction(long lastId, long lastSequence) {
    List<Segment> chosen = new ArrayList<>();
    for (Segment segment : sealed) {
      boolean eligible = !segment.header.ordered() || garbageRatio(segment) > MIN_GARBAGE_RATIO;
      boolean isOld =
          segment.id <= lastId
              || (segment.tombstones() > 0 && segment.lastSequence() <= lastSequence);
      if (isOld && eligible) {
        chosen.add(segment);
      }
    }
    return chosen.isEmpty() && pinnedBytes() > MIN_GARBAGE_RATIO * diskBytes
        ? pinning(lastSequence)
        : oldest(chosen);
  }

  /** Returns an upper bound on the bytes that compacting these segments would copy. */
  public long bytesToCopy(List<Segment> segments) {
    return segments.stream().mapToLong(segment -> segment.live() + pinned(segment)).sum();
  }

  /** Returns the segments that can be rewritten in {@code room} bytes, preferring earlier ones. */
  public List<Segment> fitting(List<Segment> segments, long room) {
    List<Segment> fitting = new ArrayList<>();
    long left = Math.max(0, room);
    for (Segment segment : segments) {
      long bytes = bytesToCopy(List.of(segment));
      if (bytes <= left) {
        fitting.add(segment);
        left -= bytes;
      }
    }
    return fitting;
  }

  /** Adds up to two segments below {@code bytes} to a round, because each round may leave one. */
  public List<Segment> withSmall(List<Segment> chosen, int bytes) {
    return Stream.concat(
            chosen.stream(), sealed.stream().filter(segment -> segment.limit() < bytes))
        .distinct()
        .limit(chosen.size() + 2L)
        .toList();
  }

  private static List<Segment> oldest(List<Segment> segments) {
    segments.sort(Comparator.comparingLong(segment -> segment.id));
    return segments.subList(0, Math.min(ROUND, segments.size()));
  }
}
