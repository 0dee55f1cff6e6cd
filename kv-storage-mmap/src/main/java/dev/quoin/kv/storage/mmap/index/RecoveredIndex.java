package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.KeyHash;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentScanner;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.util.Arrays;

/**
 * Rebuilds the hash indexes from records in any order. For each key, the record with the highest
 * sequence number wins. Tombstones stay in the index until all records have been added.
 */
public final class RecoveredIndex {
  private final TableCatalog tables;
  private final SegmentSet segments;
  private final long seed;
  private long[] tombstones = new long[64];
  private int tombstoneCount;
  private long lastSequence;

  public RecoveredIndex(TableCatalog tables, SegmentSet segments, long seed) {
    this.tables = tables;
    this.segments = segments;
    this.seed = seed;
  }

  public long lastSequence() {
    return lastSequence;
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
    observeSequence(sequence);
    segment.observeSequence(sequence);
    long shape = segment.shapeAt(offset);
    boolean tombstone = segment.isTombstone(offset);
    if (tombstone) {
      segment.addTombstone(RecordFormat.size(shape));
    }
    MmapTable table = tables.byId(RecordFormat.table(shape));
    if (table == null) {
      return; // the table was dropped
    }
    long hash = KeyHash.of(array, keyAt, keyLength, seed);
    long previous = table.index.find(hash, array, keyAt, keyLength);
    long address = segment.address(offset);
    if (previous != 0) {
      Segment old = segmentOf(previous);
      int oldOffset = Address.offset(previous);
      if (old.sequenceAt(oldOffset) > sequence) {
        return;
      }
      if (!old.isTombstone(oldOffset)) {
        old.addLive(-RecordFormat.size(old.shapeAt(oldOffset)));
      }
    }
    table.index.put(hash, address, previous);
    if (tombstone) {
      remember(address);
    } else {
      segment.addLive(RecordFormat.size(shape));
    }
  }

  /** Adds a record whose checksums have already been verified. */
  void add(Segment segment, int offset) {
    byte[] key = segment.keyAt(offset);
    add(segment, offset, segment.sequenceAt(offset), key, 0, key.length);
  }

  private void remember(long tombstone) {
    if (tombstoneCount == tombstones.length) {
      tombstones = Arrays.copyOf(tombstones, tombstoneCount * 2);
    }
    tombstones[tombstoneCount++] = tombstone;
  }

  /** Removes the tombstones from the indexes. Call after all records have been added. */
  void finish() {
    for (int i = 0; i < tombstoneCount; i++) {
      long address = tombstones[i];
      Segment segment = segmentOf(address);
      int offset = Address.offset(address);
      MmapTable table = tables.byId(RecordFormat.table(segment.shapeAt(offset)));
      byte[] key = segment.keyAt(offset);
      long hash = KeyHash.of(key, 0, key.length, seed);
      if (table != null && table.index.pointsTo(hash, address)) {
        table.index.remove(hash, address);
      }
    }
    tombstoneCount = 0;
  }

  /** Returns the addresses of all entries, sorted by segment slot and offset. */
  public long[] addresses() {
    long count = 0;
    for (MmapTable table : tables.all()) {
      count += table.index.entries();
    }
    long[] addresses = new long[Math.toIntExact(count)];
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
