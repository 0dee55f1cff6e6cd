package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentLog;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import dev.quoin.kv.storage.mmap.segment.WriteLock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The indexes at one position of the log, to be written to the {@link IndexFile} while writes
 * continue. At most one exists at a time, and its owner must {@link #release} it.
 *
 * <p>The hash entries and the segments' counters are exact. The trees may be newer, so that none is
 * pinned for longer than it takes to write it. Loading drops their entries for later records, and
 * replay restores them. The log must therefore be synced after the file has been written.
 */
public final class IndexSnapshot {
  private static final int COUNTERS = 5;

  private final WriteLock lock;
  private final long seed;
  private final long lastSequence;
  private final long activeId;
  private final int end;
  private final long position;
  private final long[] counters;
  private final Map<MmapTable, HashSnapshot> hashes = new LinkedHashMap<>();

  /**
   * Takes a snapshot. Requires the write lock. No overwrite may be unsettled, and no compaction
   * round or table drop may be in progress.
   *
   * @param end the offset in the active segment at which recovery continues
   */
  public IndexSnapshot(
      WriteLock lock,
      SegmentLog log,
      int end,
      SegmentSet segments,
      TableCatalog tables,
      Delta delta,
      long seed) {
    this.lock = lock;
    this.seed = seed;
    this.lastSequence = log.lastSequence();
    this.activeId = log.active().id;
    this.end = end;
    this.position = delta.published();
    List<Segment> covered = new ArrayList<>(segments.all());
    // This leaves out the preallocated segment, whose records are still to come.
    covered.removeIf(segment -> segment.id != activeId && segment.lastSequence() == 0);
    this.counters = new long[COUNTERS * covered.size()];
    int at = 0;
    for (Segment segment : covered) {
      counters[at++] = segment.id;
      counters[at++] = segment.live();
      counters[at++] = segment.tombstones();
      counters[at++] = segment.birthSequence();
      counters[at++] = segment.lastSequence();
    }
    Coverage coverage = new Coverage(covered, activeId, end);
    for (MmapTable table : tables.all()) {
      hashes.put(table, new HashSnapshot(table.index, coverage));
    }
    hashes.forEach((table, hash) -> table.index.reportRemovalsTo(hash));
  }

  /** Writes the file's content. Returns false if it was cancelled, or a table was dropped. */
  boolean writeTo(BlockWriter out, long generation, Merger merger, BooleanSupplier cancelled)
      throws IOException {
    out.putLong(IndexFile.BEGIN);
    out.putLong(Manifest.FORMAT);
    out.putLong(generation);
    out.putLong(lastSequence);
    out.putLong(end);
    out.putLong(counters.length / COUNTERS);
    out.putLongs(counters, counters.length);
    for (Map.Entry<MmapTable, HashSnapshot> table : hashes.entrySet()) {
      out.putLong(table.getKey().id);
      if (cancelled.getAsBoolean() || !table.getValue().writeTo(out, lock)) {
        return false;
      }
      merger.include(position);
      TreeVersion version = merger.versions().pinOptional();
      try {
        writeLeaves(out, () -> version.view(ErrorCode.NO_SPACE), table.getKey().id);
      } finally {
        version.release();
      }
    }
    out.putLong(-1);
    out.putLong(IndexFile.FINISH);
    out.putLong(seed);
    out.putLong(activeId);
    return true;
  }

  private static long leaves(Node node) {
    return node instanceof Inner inner
        ? Arrays.stream(inner.children).mapToLong(IndexSnapshot::leaves).sum()
        : Math.min(1, node.entries());
  }

  private static void writeLeaves(BlockWriter out, Supplier<View> view, int table)
      throws IOException {
    long count = leaves(view.get().root(table));
    out.putLong(count);
    TreeWalk walk = new TreeWalk(view, table);
    walk.seek(null, 0, 0);
    for (long i = 0; i < count; i++) {
      Leaf leaf = walk.takeLeaf();
      out.putLong(leaf.prefix.length);
      out.putBytes(leaf.prefix);
      out.putLong(leaf.keyLength);
      out.putLong(leaf.size());
      out.putLongs(leaf.heads, leaf.size());
      out.putLongs(leaf.addresses, leaf.size());
    }
  }

  /** Stops keeping the entries that writers remove. */
  public void release() {
    lock.lock();
    try {
      hashes.forEach((table, hash) -> table.index.reportRemovalsTo(null));
    } finally {
      lock.unlock();
    }
  }
}
