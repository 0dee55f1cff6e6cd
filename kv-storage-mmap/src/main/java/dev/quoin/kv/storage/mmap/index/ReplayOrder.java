package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentHeader;
import dev.quoin.kv.storage.mmap.segment.SegmentScanner;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/**
 * Orders recovery so that every record precedes the tombstones that hide it.
 *
 * <p>The log is replayed in sequence. A compaction output is inserted at its birth sequence: its
 * records were live then, so their tombstones come later, and its own tombstones had been written,
 * so the records that they hide came earlier.
 */
final class ReplayOrder {
  /** The number of log records between two checks of the index's size. */
  private static final int CHECK_INTERVAL = 1 << 14;

  /**
   * With more keys than one per this many bytes of the memory limit, most of them cannot be live.
   */
  private static final int BYTES_PER_KEY = 45;

  /** Adds all records of a compaction output to the index. */
  interface Replay {
    void run(Segment output) throws IOException;
  }

  private final FileStore files;
  private final RecoveredIndex index;
  private final Replay replay;
  private final Deque<Segment> outputs = new ArrayDeque<>();
  private long maxEntries;
  private long records;

  ReplayOrder(
      FileStore files,
      List<Segment> segments,
      RecoveredIndex index,
      long memoryBytes,
      Replay replay) {
    this.maxEntries = Math.min(memoryBytes, Share.ENGINE_INDEXES.ofHeap()) / BYTES_PER_KEY;
    this.files = files;
    this.index = index;
    this.replay = replay;
    segments.stream()
        .filter(segment -> segment.header.ordered())
        .sorted(Comparator.comparingLong(segment -> segment.header.birthSequence()))
        .forEachOrdered(outputs::add);
  }

  /** Replays the outputs that precede the log record with this sequence number. */
  void advanceTo(long sequence) throws IOException {
    while (!outputs.isEmpty() && outputs.element().header.birthSequence() < sequence) {
      replay.run(outputs.remove());
      limitEntries();
    }
    if (++records % CHECK_INTERVAL == 0) {
      limitEntries();
    }
  }

  /** Deleted keys accumulate if compaction has moved their tombstones, so this reads ahead. */
  private void limitEntries() throws IOException {
    if (index.entries() <= maxEntries) {
      return;
    }
    for (Segment output : outputs) {
      try (StorageFile file = files.open(output.path, OpenMode.READ)) {
        SegmentScanner scanner =
            new SegmentScanner(file, output.salt, SegmentHeader.BYTES, output.limit());
        while (scanner.next()) {
          if (scanner.is(RecordFormat.TOMBSTONE)) {
            index.applyEarly(output, scanner);
          }
        }
      }
    }
    maxEntries = Math.max(maxEntries, index.entries() / 4 * 5);
  }
}
