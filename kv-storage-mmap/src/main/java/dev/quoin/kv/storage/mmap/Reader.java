package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.storage.mmap.index.MmapTable;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.KeyHash;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import org.jspecify.annotations.Nullable;

/**
 * Performs point reads of the latest state, which take a lock only after a hash collision. If a
 * segment is retired between the index lookup and the read, the lookup is retried and finds the
 * record's new address.
 */
final class Reader {
  private final SegmentSet segments;
  private final Writer writer;
  private final Overwrites overwrites;
  private final long seed;

  Reader(SegmentSet segments, Writer writer, Overwrites overwrites, long seed) {
    this.overwrites = overwrites;
    this.segments = segments;
    this.writer = writer;
    this.seed = seed;
  }

  /** Returns the latest record of a key, which may be a tombstone, or null if there is none. */
  byte @Nullable [] record(MmapTable table, Bytes key) {
    byte[] array = UnsafeBytes.array(key);
    int from = UnsafeBytes.offset(key);
    int length = key.length();
    long hash = KeyHash.of(array, from, length, seed);
    while (true) {
      long address = overwrites.find(table, hash, array, from, length);
      if (address == 0) {
        return null;
      }
      Segment segment = segments.at(address);
      if (segment == null) {
        continue;
      }
      byte[] record = segment.read(Address.offset(address));
      if ((RecordFormat.flags(record, 0) & RecordFormat.BATCHED) != 0) {
        long visible = writer.visibleAddress(RecordFormat.sequence(record, 0));
        if (visible == 0) {
          return null;
        }
        if (visible > 0) {
          segment = segments.at(visible);
          if (segment == null) {
            continue;
          }
          record = segment.read(Address.offset(visible));
          if (!key(record).equals(key)) {
            writer.awaitWrite();
            continue;
          }
        }
      }
      return record;
    }
  }

  /** Returns the value of a record, or null if the record is a tombstone. */
  static @Nullable Bytes value(byte[] record) {
    if ((RecordFormat.flags(record, 0) & RecordFormat.TOMBSTONE) != 0) {
      return null;
    }
    long shape = RecordFormat.shape(record, 0);
    return UnsafeBytes.wrap(
        record,
        RecordFormat.HEADER + RecordFormat.keyLength(shape),
        RecordFormat.valueLength(shape));
  }

  static Bytes key(byte[] record) {
    return UnsafeBytes.wrap(
        record, RecordFormat.HEADER, RecordFormat.keyLength(RecordFormat.shape(record, 0)));
  }
}
