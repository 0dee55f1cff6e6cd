package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.KeyHash;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentScanner;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the hash indexes from records in {@link ReplayOrder}. For each key, the record with the
 * highest sequence number wins. A tombstone removes its key at once, so deleted keys take no
 * memory.
 */
public final class RecoveredIndex {
  private final TableCatalog tables;
  private final SegmentSet segments;
  private final long seed;

  private final Coverage coverage;
  private final LongConsumer changes;
  private long lastSequence;
  private long addedBytes;

  /** Keeps the compiler from removing the reads of {@link #addAll}. */
  @SuppressWarnings("unused")
  private long touched;

  private int highestUnknownTable = -1;

  public RecoveredIndex(TableCatalog tables, SegmentSet segments, long seed) {
    this(tables, segments, seed, Coverage.NONE, address -> {});
  }

  /**
   * Continues from indexes that already account for the covered records.
   *
   * @param changes receives the address of each record that changes an index
   */
  RecoveredIndex(
      TableCatalog tables,
      SegmentSet segments,
      long seed,
      Coverage coverage,
      LongConsumer changes) {
    this.coverage = coverage;
    this.changes = changes;
    this.tables = tables;
    this.segments = segments;
    this.seed = seed;
  }

  /** Returns whether the indexes already account for all records of a sealed segment. */
  boolean covers(Segment sealed) {
    return coverage.endIn(sealed) >= sealed.limit();
  }

  boolean covers(Segment segment, int offset) {
    return coverage.covers(segment.address(offset));
  }

  /** Returns the size of the records that were not covered. */
  public long addedBytes() {
    return addedBytes;
  }

  public long lastSequence() {
    return lastSequence;
  }

  /** Returns the highest ID of a table that has records but is not in the catalog, or -1. */
  public int highestUnknownTable() {
    return highestUnknownTable;
  }

  public void observeSequence(long sequence) {
    lastSequence = Math.max(lastSequence, sequence);
  }

  void add(Segment segment, SegmentScanner record) {
    int keyLength = RecordFormat.keyLength(record.shape());
    add(segment, record.offset(), record.sequence(), record.array(), record.keyAt(), keyLength);
  }

  private void add(
      Segment segment, int offset, long sequence, byte[] array, int keyAt, int keyLength) {

    addedBytes += RecordFormat.size(segment.shapeAt(offset));
    observeSequence(sequence);
    if (!segment.header.ordered() && segment.lastSequence() == 0) {
      segment.setBirthSequence(sequence - 1); // the header was written before this was known
    }
    segment.observeSequence(sequence);
    if (segment.isTombstone(offset)) {
      segment.addTombstone(RecordFormat.size(segment.shapeAt(offset)));
    }
    apply(segment, offset, sequence, array, keyAt, keyLength);
  }

  /** Applies a tombstone ahead of its turn. It must still be added when its turn comes. */
  void applyEarly(Segment segment, SegmentScanner tombstone) {
    int keyLength = RecordFormat.keyLength(tombstone.shape());
    apply(
        segment,
        tombstone.offset(),
        tombstone.sequence(),
        tombstone.array(),
        tombstone.keyAt(),
        keyLength);
  }

  long entries() {
    return tables.entries();
  }

  private void apply(
      Segment segment, int offset, long sequence, byte[] array, int keyAt, int keyLength) {
    long shape = segment.shapeAt(offset);
    MmapTable table = tables.byId(RecordFormat.table(shape));
    if (table == null) {
      highestUnknownTable = Math.max(highestUnknownTable, RecordFormat.table(shape));
      return; // the table was dropped
    }
    long hash = KeyHash.of(array, keyAt, keyLength, seed);
    // Recovery has not verified the covered records, and must not be misled by a corrupt one.
    long previous =
        coverage == Coverage.NONE
            ? table.index.find(hash, array, keyAt, keyLength)
            : table.index.findChecked(hash, array, keyAt, keyLength);

    if (previous != 0) {
      Segment old = segmentOf(previous);
      int oldOffset = Address.offset(previous);
      long oldShape =
          coverage.covers(previous) ? old.checkedShapeAt(oldOffset) : old.shapeAt(oldOffset);
      if (old.sequenceAt(oldOffset) > sequence) {
        return;
      }
      old.addLive(-RecordFormat.size(oldShape));
    }
    if (!segment.isTombstone(offset)) {
      table.index.put(hash, segment.address(offset), previous);
      segment.addLive(RecordFormat.size(shape));
      changes.accept(segment.address(offset));
    } else if (previous != 0) {
      table.index.remove(hash, previous);
      table.index.freeIfEmpty(hash);
      table.index.shrink(hash);
      changes.accept(segment.address(offset));
    }
  }

  /** Adds verified records of one segment. Loading their slots first overlaps the cache misses. */
  void addAll(Segment segment, int[] offsets, int count) {
    byte[][] keys = new byte[count][];
    long[] hashes = new long[count];
    @Nullable MmapTable[] owners = new MmapTable[count];
    for (int i = 0; i < count; i++) {
      keys[i] = segment.keyAt(offsets[i]);
      hashes[i] = KeyHash.of(keys[i], 0, keys[i].length, seed);
      owners[i] = tables.byId(RecordFormat.table(segment.shapeAt(offsets[i])));
    }
    long sum = 0;
    for (int i = 0; i < count; i++) {
      MmapTable owner = owners[i];
      sum += owner == null ? 0 : owner.index.touch(hashes[i]);
    }
    touched = sum;
    for (int i = 0; i < count; i++) {
      add(segment, offsets[i], segment.sequenceAt(offsets[i]), keys[i], 0, keys[i].length);
    }
  }

  /** Returns the addresses of all entries, sorted by segment slot and offset. */
  public long[] addresses() {
    long[] addresses = new long[Math.toIntExact(entries())];
    int[] at = new int[1];
    for (MmapTable table : tables.all()) {
      table.index.forEach((partition, entry) -> addresses[at[0]++] = entry & Address.MASK);
    }
    Arrays.sort(addresses);
    return addresses;
  }

  private Segment segmentOf(long address) {
    Segment segment = segments.at(address);
    if (segment == null) {
      throw new IllegalStateException("there is no segment in slot " + Address.slot(address));
    }
    return segment;
  }
}
