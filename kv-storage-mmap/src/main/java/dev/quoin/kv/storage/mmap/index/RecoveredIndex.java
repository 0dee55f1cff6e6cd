package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.KeyHash;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentScanner;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.util.Arrays;

/**
 * Rebuilds the hash indexes from records in {@link ReplayOrder}. For each key, the record with the
 * highest sequence number wins. A tombstone removes its key at once, so deleted keys take no
 * memory.
 */
public final class RecoveredIndex {
  private final TableCatalog tables;
  private final SegmentSet segments;
  private final long seed;

  private long lastSequence;
  private int highestUnknownTable = -1;

  public RecoveredIndex(TableCatalog tables, SegmentSet segments, long seed) {
    this.tables = tables;
    this.segments = segments;
    this.seed = seed;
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
    long previous = table.index.find(hash, array, keyAt, keyLength);

    if (previous != 0) {
      Segment old = segmentOf(previous);
      int oldOffset = Address.offset(previous);
      if (old.sequenceAt(oldOffset) > sequence) {
        return;
      }
      old.addLive(-RecordFormat.size(old.shapeAt(oldOffset)));
    }
    if (!segment.isTombstone(offset)) {
      table.index.put(hash, segment.address(offset), previous);
      segment.addLive(RecordFormat.size(shape));
    } else if (previous != 0) {
      table.index.remove(hash, previous);
      table.index.shrink(hash);
    }
  }

  /** Adds a record whose checksums have already been verified. */
  void add(Segment segment, int offset) {
    byte[] key = segment.keyAt(offset);
    add(segment, offset, segment.sequenceAt(offset), key, 0, key.length);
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
