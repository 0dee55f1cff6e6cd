package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.storage.mmap.index.MmapTable;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.KeyHash;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The records of one write in their on-disk format, with the metadata that the writer needs for
 * each. Most encoding happens in {@link #add}, outside the write lock; {@link #finish} fills in the
 * sequence number and the header checksum. Not thread-safe.
 */
final class RecordBuffer {
  private static final int MAX_BYTES = Address.MAX_SEGMENT_BYTES - 4096;

  private final CRC32C crc = new CRC32C();

  private ByteBuffer bytes;
  private int[] starts = new int[1];
  private long[] hashes = new long[1];
  private long[] previous = new long[1];
  private Bytes[] keys = new Bytes[1];
  private MmapTable[] tables = new MmapTable[1];
  private boolean[] presumed = new boolean[1];
  private boolean presumes;
  private boolean hasTombstones;
  private boolean restored;
  private boolean freesSpace;
  private int count;
  private int end;

  RecordBuffer(int capacity) {
    this.bytes = ByteBuffer.allocate(capacity);
  }

  void add(MmapTable table, Bytes key, Bytes head, Bytes body, boolean tombstone) {
    int valueLength = head.length() + body.length();
    long shape = RecordFormat.shape(table.id, key.length(), valueLength);
    int size = RecordFormat.size(shape);
    checkRoom(size);
    reserve(size);
    int at = end;
    bytes.putLong(at + size - Long.BYTES, 0); // zero the padding after the value
    bytes.putLong(at + 8, tombstone ? RecordFormat.TOMBSTONE : 0);
    bytes.putLong(at + 16, shape);
    crc.reset();
    int next = append(body, append(head, append(key, at + RecordFormat.HEADER)));
    assert next == at + RecordFormat.length(shape);
    bytes.putInt(at + 4, (int) crc.getValue());
    starts[count] = at;
    hashes[count] =
        KeyHash.of(
            UnsafeBytes.array(key), UnsafeBytes.offset(key), key.length(), table.index.seed());
    keys[count] = key;
    hasTombstones |= tombstone;
    tables[count] = table;
    count++;
    end = at + size;
  }

  private int append(Bytes part, int at) {
    byte[] array = UnsafeBytes.array(part);
    int offset = UnsafeBytes.offset(part);
    bytes.put(at, array, offset, part.length());
    crc.update(array, offset, part.length());
    return at + part.length();
  }

  /** Throws TOO_LARGE unless records of this size may be added. */
  void checkRoom(long size) {
    if (size > MAX_BYTES - end) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "batch size including record headers: %s bytes (expected: <= %s)"
              .formatted(end + size, MAX_BYTES));
    }
  }

  /** Makes room for at least one record, and for records of this total size. */
  void reserve(int size) {
    bytes.clear();
    if (size > bytes.capacity() - end) {
      long wanted = Math.max((long) end + size, bytes.capacity() * 2L);
      ByteBuffer larger = ByteBuffer.allocate((int) Math.min(wanted, MAX_BYTES));
      larger.put(0, bytes, 0, end);
      bytes = larger;
    }
    if (count == tables.length) { // the array that grows last
      int more = count * 2;
      starts = Arrays.copyOf(starts, more);
      hashes = Arrays.copyOf(hashes, more);
      previous = Arrays.copyOf(previous, more);
      presumed = Arrays.copyOf(presumed, more);
      keys = Arrays.copyOf(keys, more);
      tables = Arrays.copyOf(tables, more);
    }
  }

  /**
   * Warms the CPU cache before the write lock is taken. Unless presuming, it also looks up every
   * key, so that under the lock only new keys and changed entries need a full lookup.
   *
   * @param presume whether the only entry that matches a key's hash counts as that key's entry; see
   *     {@link Overwrites}
   */
  void lookUp(boolean presume) {
    presumes = presume;
    // A loop of its own, so that the CPU can overlap its cache misses.
    for (int i = 0; i < count; i++) {
      previous[i] = tables[i].index.touch(hashes[i]);
    }
    for (int i = 0; i < count && !presume; i++) {
      previous[i] = find(i);
    }
  }

  /** Returns the current address of record {@code i}'s key, or 0. Requires the write lock. */
  long lookUpAgain(int i) {
    long seen = previous[i];
    previous[i] =
        seen != 0 && !presumes && tables[i].index.pointsTo(hashes[i], seen) ? seen : find(i);
    return previous[i];
  }

  long previous(int i) {
    return previous[i];
  }

  /** Returns whether the last lookup of record {@code i} left its key uncompared. */
  boolean isPresumed(int i) {
    return presumed[i];
  }

  boolean presumes() {
    return presumes;
  }

  boolean hasTombstones() {
    return hasTombstones;
  }

  private long find(int i) {
    long candidate = presumes ? tables[i].index.soleCandidate(hashes[i]) : -1;
    presumed[i] = candidate > 0;
    if (candidate >= 0) {
      return candidate;
    }
    Bytes key = keys[i];
    return tables[i].index.find(
        hashes[i], UnsafeBytes.array(key), UnsafeBytes.offset(key), key.length());
  }

  /** Fills in the sequence number, flags and header checksum of record {@code i}. */
  void finish(int i, long sequence, int salt) {
    int at = starts[i];
    int flags = bytes.get(at + 15) & RecordFormat.TOMBSTONE;
    if (count > 1) {
      flags |= i + 1 < count ? RecordFormat.BATCHED | RecordFormat.CONTINUES : RecordFormat.BATCHED;
    }
    RecordFormat.finish(bytes, at, sequence, flags, salt, crc);
  }

  ByteBuffer finished() {
    return bytes.limit(end).position(0);
  }

  int count() {
    return count;
  }

  int length() {
    return end;
  }

  /** Returns the approximate memory usage, in bytes. */
  long memoryBytes() {
    return bytes.capacity() + 32L * tables.length;
  }

  int start(int i) {
    return starts[i];
  }

  int size(int i) {
    return (i + 1 < count ? starts[i + 1] : end) - starts[i];
  }

  boolean isTombstone(int i) {
    return hasTombstones && (bytes.get(starts[i] + 15) & RecordFormat.TOMBSTONE) != 0;
  }

  /** Returns whether every record may use the disk space reserve; see {@link DiskSpaceGuard}. */
  boolean isEssential() {
    for (int i = 0; i < count; i++) {
      if (!isTombstone(i) && !tables[i].isEssential()) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether record {@code i} may take the index slightly beyond its memory limit. */
  boolean isEssential(int i) {
    return restored || isTombstone(i) || tables[i].isEssential();
  }

  void markAsRestored() {
    restored = true;
  }

  void markAsExpiryChange() {
    freesSpace = true;
  }

  /** Returns whether the records are a change of expiry or an exchange. */
  boolean freesSpace() {
    return freesSpace;
  }

  long hash(int i) {
    return hashes[i];
  }

  MmapTable table(int i) {
    return tables[i];
  }

  void clear() {
    bytes.clear();
    Arrays.fill(keys, 0, count, Bytes.EMPTY);
    // A pooled buffer outlives its engine, whose indexes a table would keep on the heap.
    Arrays.fill(tables, 0, count, null);
    count = 0;
    end = 0;
    hasTombstones = false;
    restored = false;
    freesSpace = false;
  }
}
