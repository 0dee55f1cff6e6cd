package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.storage.mmap.segment.CutTails;
import dev.quoin.kv.storage.mmap.segment.DamageReports;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentHeader;
import dev.quoin.kv.storage.mmap.segment.SegmentScanner;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scans the segments after an unclean shutdown and finds the end of the log. It skips the sealed
 * segments that a saved index covers.
 *
 * <ul>
 *   <li>A sealed segment must be intact; otherwise recovery fails with DAMAGED.
 *   <li>The unsealed segments, in manifest order, form the tail of the log. All but the last finish
 *       with an END record. The log ends at the first record that is corrupt, is out of sequence,
 *       or belongs to an incomplete batch. Everything after it, including later segments, was never
 *       reported as synced and is discarded, so that no write survives the loss of an earlier one.
 *   <li>If that position is below the synced watermark, recovery fails with DAMAGED and discards
 *       nothing. The watermark is the highest durable position recorded in the manifest or in any
 *       readable watermark record, before or after that position.
 * </ul>
 */
public final class Recovery {
  /** The number of records that are added to the index together. */
  private static final int GROUP = 32;

  private final FileStore files;
  private final SegmentSet segments;
  private final RecoveredIndex index;
  private final ReplayOrder order;
  private final DamageReports damages;
  private final CutTails tails;

  /** Segments that are complete but not yet sealed. */
  private final List<Segment> full = new ArrayList<>();

  /** Segments that lie after the end of the log. */
  private final List<Segment> discarded = new ArrayList<>();

  private @Nullable Segment active;
  private int end;
  private long chainSequence;

  private final int[] groupOffsets = new int[GROUP];
  private @Nullable Segment groupSegment;
  private int groupSize;

  public Recovery(
      FileStore files,
      SegmentSet segments,
      RecoveredIndex index,
      DamageReports damages,
      CutTails tails,
      long memoryBytes) {
    this.files = files;
    this.segments = segments;
    this.index = index;
    this.damages = damages;
    this.tails = tails;
    this.order =
        new ReplayOrder(
            files,
            segments.all().stream().filter(segment -> !index.covers(segment)).toList(),
            index,
            memoryBytes,
            output -> scanSealed(output, output.limit()));
  }

  public List<Segment> full() {
    return full;
  }

  public List<Segment> discarded() {
    return discarded;
  }

  /** Returns the segment in which appending resumes, or null if a new one is needed. */
  public @Nullable Segment active() {
    return active;
  }

  public int end() {
    return end;
  }

  /** Scans the segments in the manifest, which must already be open. */
  public void scan(Manifest manifest) throws IOException {
    List<Segment> chain = new ArrayList<>();
    List<Integer> durable = new ArrayList<>();
    for (Manifest.SegmentEntry entry : manifest.segments()) {
      Segment segment = segments.byId(entry.id());
      if (!entry.sealed()) {
        chain.add(segment);
        durable.add(entry.length());
      } else if (!segment.header.ordered() && !index.covers(segment)) {
        scanSealed(segment, entry.length()); // the manifest lists the log in order
      }
    }
    for (int i = 0; i < chain.size(); i++) {
      if (active != null) {
        discarded.add(chain.get(i));
      } else if (!scanChained(chain, i, durable.get(i))) {
        active = chain.get(i);
      }
    }
    order.advanceTo(Long.MAX_VALUE);
    addGroup();
  }

  private void add(Segment segment, int offset) {
    if (index.covers(segment, offset)) {
      return;
    }
    if (segment != groupSegment || groupSize == GROUP) {
      addGroup();
      groupSegment = segment;
    }
    groupOffsets[groupSize++] = offset;
  }

  private void addGroup() {
    if (groupSegment != null) {
      index.addAll(groupSegment, groupOffsets, groupSize);
    }
    groupSize = 0;
  }

  private void scanSealed(Segment segment, int length) throws IOException {
    try (StorageFile file = files.open(segment.path, OpenMode.READ)) {
      SegmentScanner scanner = new SegmentScanner(file, segment.salt, SegmentHeader.BYTES, length);
      while (scanner.next()) {
        if (scanner.is(RecordFormat.WATERMARK | RecordFormat.END)) {
          index.observeSequence(scanner.sequence());
        } else {
          if (!segment.header.ordered()) {
            order.advanceTo(scanner.sequence());
          }
          add(segment, scanner.offset());
        }
      }
      if (scanner.offset() != length) {
        throw damages.at(segment.path, scanner.offset(), "record checksum mismatch");
      }
    }
  }

  /** Scans one unsealed segment, and returns whether the log continues in the next. */
  private boolean scanChained(List<Segment> chain, int chainIndex, int durable) throws IOException {
    Segment segment = chain.get(chainIndex);
    try (StorageFile file = files.open(segment.path, OpenMode.READ)) {
      SegmentScanner scanner =
          new SegmentScanner(file, segment.salt, SegmentHeader.BYTES, segment.capacity());
      List<Integer> batch = new ArrayList<>();
      end = SegmentHeader.BYTES;
      while (scanner.next() && scanner.sequence() > chainSequence) {
        chainSequence = scanner.sequence();
        index.observeSequence(chainSequence);
        order.advanceTo(chainSequence);
        if (scanner.is(RecordFormat.END) && batch.isEmpty()) {
          segment.limitTo(scanner.end());
          full.add(segment);
          return true;
        }
        if (!scanner.is(RecordFormat.WATERMARK)) {
          batch.add(scanner.offset());
          if (!scanner.is(RecordFormat.CONTINUES)) {
            batch.forEach(offset -> add(segment, offset));
            batch.clear();
          }
        }
        if (batch.isEmpty()) {
          end = scanner.end();
        }
      }
      checkAndTruncateTail(chain, chainIndex, durable);
    }
    return false;
  }

  private void checkAndTruncateTail(List<Segment> chain, int chainIndex, int durable)
      throws IOException {
    Segment segment = chain.get(chainIndex);
    if (end < durable || isSyncedBeyondEnd(chain, chainIndex)) {
      throw damages.at(segment.path, end, "a record that had been synced is missing or corrupt");
    }
    tails.cut(chain.subList(chainIndex, chain.size()), end);
  }

  /** Returns whether a watermark record shows that data beyond the recovered end was synced. */
  private boolean isSyncedBeyondEnd(List<Segment> chain, int chainIndex) throws IOException {
    for (int i = chainIndex; i < chain.size(); i++) {
      if (hasWatermarkBeyondEnd(
          chain.get(i), i == chainIndex ? end : SegmentHeader.BYTES, chain, chainIndex)) {
        return true;
      }
    }
    return false;
  }

  private boolean hasWatermarkBeyondEnd(
      Segment segment, int from, List<Segment> chain, int chainIndex) throws IOException {
    int last = segment.lastWritten(from);
    try (StorageFile file = files.open(segment.path, OpenMode.READ)) {
      SegmentScanner scanner = new SegmentScanner(file, segment.salt, from, segment.capacity());
      for (int offset = from; offset + RecordFormat.HEADER <= last; offset += 8) {
        if (segment.shapeAt(offset) == RecordFormat.shape(0, 0, 16)) {
          scanner.seek(offset);
          if (scanner.next()
              && scanner.is(RecordFormat.WATERMARK)
              && isBeyondEnd(scanner.number(0), scanner.number(1), chain, chainIndex)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private boolean isBeyondEnd(long id, long offset, List<Segment> chain, int chainIndex) {
    for (int i = chainIndex; i < chain.size(); i++) {
      if (chain.get(i).id == id) {
        return i > chainIndex || offset > end;
      }
    }
    return false;
  }
}
