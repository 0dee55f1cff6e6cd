package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.io.IOException;

/**
 * A measurement of the disk, and the free space that the engine needs on it to reclaim space.
 *
 * <p>One compaction needs 1.25 segments. Tombstones get one segment, or 1/32 of the live data if
 * that is more. On a disk of less than 16 segments, a segment ends at 1/16 of the disk, but not
 * below 1 MiB, and the headroom shrinks with it.
 *
 * @param usableBytes the free space
 * @param segmentBytes the length at which segments end, which is shorter than configured on a small
 *     disk
 * @param compactionBytes the free space that suffices to compact any one segment
 * @param deleteBytes the further space for the tombstones that make a segment worth compacting
 */
record Headroom(long usableBytes, int segmentBytes, long compactionBytes, long deleteBytes) {
  /**
   * A tombstone is no larger than its record, so tombstones that fill this fraction of the store
   * leave some segment with at least this garbage ratio.
   */
  static final double DELETE_RATIO = 1.0 / 32;

  private static final int MIN_SEGMENTS_PER_DISK = 16;
  private static final int MIN_SEGMENT_BYTES = 1 << 20;

  static Headroom measure(MmapOptions options, SegmentSet segments) throws IOException {
    long usable = options.platform().files().usableBytes(options.directory());
    long stored = 0;
    long largest = 0;
    for (Segment segment : segments.all()) {
      stored += segment.live() + segment.tombstones();
      largest = Math.max(largest, segment.live() + segment.tombstones());
    }
    long share = usable / MIN_SEGMENTS_PER_DISK + stored / MIN_SEGMENTS_PER_DISK;
    int segment = (int) Math.min(options.segmentBytes(), Math.max(MIN_SEGMENT_BYTES, share)) & -8;
    // The extra quarter covers the blocks that are allocated ahead of the log, and the manifest.
    return new Headroom(
        usable,
        segment,
        Math.max(largest, segment) + segment / 4,
        Math.max(segment, (long) (stored * DELETE_RATIO)));
  }

  /**
   * Returns the free space that a write must leave. An essential one may use the headroom for
   * deletes.
   */
  long bytesToLeave(boolean essential) {
    return compactionBytes + (essential ? 0 : deleteBytes);
  }

  /** Returns the free space beyond the headroom, which is negative while the headroom is in use. */
  long surplusBytes() {
    return usableBytes - bytesToLeave(false);
  }

  /** Returns whether a write leaves at least half of the headroom for deletes. */
  boolean fitsInHalf(long writtenBytes) {
    return usableBytes - writtenBytes >= compactionBytes + deleteBytes / 2;
  }
}
