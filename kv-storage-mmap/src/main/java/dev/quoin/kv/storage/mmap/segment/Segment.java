package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.runtime.MappedFile;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file of records. It is written sequentially, as the tail of the log or as compaction output,
 * then truncated, synced and never modified. Any thread may read it through its mapping, which
 * stays valid until {@link #release}, even if the file is deleted.
 *
 * <p>The counters are updated under the write lock. Other threads may read them as estimates.
 * Release stores spare each write a memory fence.
 */
public final class Segment {
  /** A read of a key also reads the value of a record up to this size, to verify both. */
  public static final int SMALL_RECORD_BYTES = 512;

  public final long id;
  final int slot;
  public final Path path;
  public final SegmentHeader header;
  public final int salt;

  /** The {@link OpenViews} epoch at creation. Views from earlier epochs lack this segment. */
  final long epoch;

  private final int capacity;
  private final MappedFile mapping;
  private final DamageReports damages;
  private final ColdReads cold;

  /** Whether a checkpoint may have a hard link to the file, which forbids reusing it. */
  private volatile boolean shared;

  private final ReentrantLock fileLock = new ReentrantLock();
  private @Nullable StorageFile file;
  private boolean durable;

  /** Whether the segment has been synced since it became full. */
  private boolean fullIsDurable;

  /** Upper bound on the end of the records. Nothing beyond it is read. */
  private volatile int limit;

  /** Total size of the records that hold the current value of their key. */
  private final AtomicLong live = new AtomicLong();

  private final AtomicLong tombstones = new AtomicLong();

  /** {@link SegmentHeader#birthSequence}, or a higher value if a tighter bound is known. */
  private volatile long birthSequence;

  private final AtomicLong lastSequence = new AtomicLong();

  Segment(
      Path path,
      SegmentHeader header,
      StorageFile file,
      MappedFile mapping,
      int capacity,
      long epoch,
      DamageReports damages,
      ColdReads cold) {
    this.cold = cold;
    this.id = header.id();
    this.slot = (int) (id & (Address.SLOTS - 1));
    this.path = path;
    this.header = header;
    this.salt = RecordFormat.salt(id);
    this.capacity = capacity;
    this.epoch = epoch;
    this.mapping = mapping;
    this.file = file;
    this.limit = capacity;
    this.birthSequence = header.birthSequence();
    this.damages = damages;
  }

  public int capacity() {
    return capacity;
  }

  MappedFile mapping() {
    return mapping;
  }

  /** Returns whether all pages are cached; a partial write to an uncached page reads it first. */
  boolean isInMemory() {
    return isInMemory(0, limit);
  }

  /** Returns whether the pages between two offsets are cached. */
  public boolean isInMemory(int from, int to) {
    ByteBuffer map = mapping.beginRead();
    try {
      return !(map.slice(from, to - from) instanceof MappedByteBuffer part) || part.isLoaded();
    } finally {
      mapping.endRead(map);
    }
  }

  boolean isShared() {
    return shared;
  }

  /** Marks the file as possibly hard-linked, so that its content is never overwritten. */
  public void markShared() {
    shared = true;
  }

  public int limit() {
    return limit;
  }

  /** Sets the offset at which the records end. */
  public void limitTo(int end) {
    limit = end;
  }

  public long address(int offset) {
    return Address.of(slot, offset);
  }

  /** Prepares a random read of a record, or only of its key; see {@link ColdReads}. */
  public void fetch(int offset, boolean withValue) {
    cold.fetch(this, offset, offset, withValue ? Integer.MAX_VALUE : SMALL_RECORD_BYTES);
  }

  /**
   * Prepares a random read of the records between two offsets, inclusive. Of the last, it covers up
   * to {@code valueBytes} of the value.
   */
  public void fetch(int first, int last, int valueBytes) {
    cold.fetch(this, first, last, valueBytes);
  }

  /** Returns about how much of the file holds records. */
  long writtenBytes() {
    return file == null ? limit : live();
  }

  private long longAt(int offset) {
    ByteBuffer map = mapping.beginRead();
    try {
      return map.getLong(offset);
    } finally {
      mapping.endRead(map);
    }
  }

  private void copyTo(int offset, byte[] target, int at, int length) {
    ByteBuffer map = mapping.beginRead();
    try {
      map.get(offset, target, at, length);
    } finally {
      mapping.endRead(map);
    }
  }

  public long shapeAt(int offset) {
    return longAt(offset + 16);
  }

  /** Like {@link #shapeAt}, but verifies the checksum of the record's header. */
  public long checkedShapeAt(int offset) {
    byte[] bytes = new byte[RecordFormat.HEADER];
    copyTo(offset, bytes, 0, bytes.length);
    if (!RecordFormat.isHeaderValid(bytes, 0, salt, new CRC32C())) {
      throw damages.at(path, offset, "record header checksum mismatch");
    }
    return RecordFormat.shape(bytes, 0);
  }

  public long sequenceAt(int offset) {
    return longAt(offset + 8) >>> 8;
  }

  public boolean isTombstone(int offset) {
    return (longAt(offset + 8) & RecordFormat.TOMBSTONE) != 0;
  }

  /** Returns whether the record at {@code offset} has this table and key. */
  public boolean holds(int offset, int table, byte[] key, int from, int length) {
    long shape = shapeAt(offset);
    if (shape >>> 25 != ((long) table << 15 | length)) {
      return false;
    }
    int at = offset + RecordFormat.HEADER;
    ByteBuffer map = mapping.beginRead();
    try {
      int i = 0;
      for (; i + 8 <= length; i += 8) {
        if (map.getLong(at + i) != RecordFormat.longAt(key, from + i)) {
          return false;
        }
      }
      for (; i < length; i++) {
        if (map.get(at + i) != key[from + i]) {
          return false;
        }
      }
      return true;
    } finally {
      mapping.endRead(map);
    }
  }

  /** Returns whether the record at {@code offset} has the same table and key as another. */
  public boolean hasSameKey(int offset, Segment other, int otherOffset) {
    long shape = shapeAt(offset);
    if (shape >>> 25 != other.shapeAt(otherOffset) >>> 25) {
      return false;
    }
    int end = RecordFormat.HEADER + RecordFormat.keyLength(shape);
    ByteBuffer map = mapping.beginRead();
    try {
      return other.matches(otherOffset, map, offset, end);
    } finally {
      mapping.endRead(map);
    }
  }

  /** Compares the keys of two records, which end {@code end} bytes after their starts. */
  private boolean matches(int offset, ByteBuffer other, int otherOffset, int end) {
    ByteBuffer map = mapping.beginRead();
    try {
      int i = RecordFormat.HEADER;
      while (i + 8 <= end && map.getLong(offset + i) == other.getLong(otherOffset + i)) {
        i += 8;
      }
      while (i < end && map.get(offset + i) == other.get(otherOffset + i)) {
        i++;
      }
      return i == end;
    } finally {
      mapping.endRead(map);
    }
  }

  /**
   * Returns whether the record at {@code offset} has this table and a key that matches the hash's
   * partition and tag. This distinguishes a hash collision from a corrupt or unreadable record.
   */
  public boolean hasHash(int offset, int table, long hash, long seed) {
    long shape = shapeAt(offset);
    int length = RecordFormat.keyLength(shape);
    ByteBuffer map = mapping.beginRead();
    try {
      return RecordFormat.table(shape) == table
          && length <= limit - offset - RecordFormat.HEADER
          && KeyHash.isSameEntry(hash, KeyHash.of(map, offset + RecordFormat.HEADER, length, seed));
    } finally {
      mapping.endRead(map);
    }
  }

  /** Returns the key of the record at {@code offset}, without verifying its checksum. */
  public byte[] keyAt(int offset) {
    byte[] key = new byte[boundedKeyLength(offset)];
    copyTo(offset + RecordFormat.HEADER, key, 0, key.length);
    return key;
  }

  /** Copies the key of the record at {@code offset} into {@code target} and returns its length. */
  public int copyKey(int offset, byte[] target, int at) {
    int length = boundedKeyLength(offset);
    copyTo(offset + RecordFormat.HEADER, target, at, length);
    return length;
  }

  /** Compares the key of the record at {@code offset} with {@code key}, as unsigned bytes. */
  public int compareKey(int offset, byte[] key, int from, int length) {
    int storedLength = boundedKeyLength(offset);
    int at = offset + RecordFormat.HEADER;
    int shorter = Math.min(storedLength, length);
    ByteBuffer map = mapping.beginRead();
    try {
      for (int i = 0; i < shorter; i++) {
        int difference = (map.get(at + i) & 0xFF) - (key[from + i] & 0xFF);
        if (difference != 0) {
          return difference;
        }
      }
      return storedLength - length;
    } finally {
      mapping.endRead(map);
    }
  }

  private int boundedKeyLength(int offset) {
    int length = RecordFormat.keyLength(shapeAt(offset));
    if (length > limit - offset - RecordFormat.HEADER) {
      throw damages.at(
          path, offset, "a key of " + length + " bytes extends past the end of the segment");
    }
    return length;
  }

  /**
   * Copies a record to the heap and verifies the copy. Computing the checksum directly on mapped
   * memory would crash the JVM if another process had truncated the file.
   */
  public byte[] read(int offset) {
    int room = limit - offset;
    if (room < RecordFormat.HEADER) {
      throw damages.at(
          path, offset, "the record header extends past the end of the segment at offset " + limit);
    }
    int length = RecordFormat.length(shapeAt(offset));
    if (length > room) {
      throw damages.at(
          path, offset, "a record of " + length + " bytes extends past the end of the segment");
    }
    byte[] record = new byte[length];
    copyTo(offset, record, 0, length);
    CRC32C crc = new CRC32C();
    if (!RecordFormat.isHeaderValid(record, 0, salt, crc)
        || !RecordFormat.isBodyValid(record, 0, length, crc)) {
      throw damages.at(path, offset, "record checksum mismatch");
    }
    return record;
  }

  /** Returns whether verifying the whole record costs about as much as one cache miss. */
  public boolean isSmall(int offset) {
    return RecordFormat.length(shapeAt(offset)) <= SMALL_RECORD_BYTES;
  }

  /** Like {@link #read}, but returns null for a damaged record, and reports nothing. */
  public byte @Nullable [] readIfIntact(int offset) {
    byte[] record = copy(offset, RecordFormat.length(shapeAt(offset)));
    CRC32C crc = new CRC32C();
    return RecordFormat.isHeaderValid(record, 0, salt, crc)
            && RecordFormat.isBodyValid(record, 0, record.length, crc)
        ? record
        : null;
  }

  /** Returns the key of a record, corrected if one byte is wrong. Throws DAMAGED if it is lost. */
  public byte[] repairedKey(int offset) {
    if (readIfIntact(offset) != null) {
      return keyAt(offset);
    }
    byte[] header = copy(offset, RecordFormat.HEADER);
    DamagedRecord record =
        DamagedRecord.repairHeader(header, salt)
            ? DamagedRecord.of(
                copy(offset, RecordFormat.length(RecordFormat.shape(header, 0))), salt)
            : null;
    Bytes key = record == null ? null : record.key();
    if (key == null) {
      throw damages.at(path, offset, "record checksum mismatch");
    }
    return key.toByteArray();
  }

  /** Copies bytes, with zeros for those beyond the limit. */
  private byte[] copy(int offset, int length) {
    byte[] bytes = new byte[length];
    copyTo(offset, bytes, 0, Math.min(length, limit - offset));
    return bytes;
  }

  /** Copies the header and key of a record. Only the header's checksum is verified. */
  public byte[] readKey(int offset) {
    int length = RecordFormat.HEADER + boundedKeyLength(offset);
    byte[] record = new byte[length];
    copyTo(offset, record, 0, length);
    if (record[length - 1] == 0) {
      MapFaults.surface(); // a fault may have cut the copy short
    }
    if (!RecordFormat.isHeaderValid(record, 0, salt, new CRC32C())) {
      throw damages.at(path, offset, "record header checksum mismatch");
    }
    return record;
  }

  /** Reports a damaged record, and returns the exception to throw. */
  public KvException damaged(int offset, String what) {
    return damages.at(path, offset, what);
  }

  /** Writes records at {@code offset}. The segment must not be sealed. */
  public void write(ByteBuffer records, int offset) throws IOException {
    unsealed().write(records, offset);
  }

  private StorageFile unsealed() throws IOException {
    StorageFile current = file;
    if (current == null) {
      throw new IOException("segment " + path + " is already sealed");
    }
    return current;
  }

  /** Replaces everything from {@code end} on with zeros. */
  public void clearFrom(int end) throws IOException {
    StorageFile current = file;
    if (current != null) {
      mapping.clearFrom(current, end, capacity);
    }
  }

  /** Rewrites the file up to {@code end}, because a failed sync may have left it only in cache. */
  public void rewrite(int end) throws IOException {
    StorageFile current = unsealed();
    ByteBuffer chunk = ByteBuffer.allocate(1 << 18);
    for (int at = 0; at < end; at += chunk.limit()) {
      chunk.clear().limit(Math.min(chunk.capacity(), end - at));
      current.read(chunk, at);
      current.write(chunk.rewind(), at);
    }
  }

  /** Syncs the file, unless the segment is already sealed. */
  public void force() throws IOException {
    fileLock.lock();
    try {
      if (file != null && !durable) {
        file.sync();
      }
    } finally {
      fileLock.unlock();
    }
  }

  /** Like {@link #force}, but for a full segment, which needs to be synced only once. */
  public void forceFull() throws IOException {
    fileLock.lock();
    try {
      if (!fullIsDurable) {
        force();
        fullIsDurable = true;
      }
    } finally {
      fileLock.unlock();
    }
  }

  /**
   * Truncates the file to its limit and syncs it. It syncs even if truncation fails, as on Windows
   * while another process maps the file. Idempotent.
   */
  public void cut() throws IOException {
    fileLock.lock();
    try {
      if (file != null && !durable) {
        try {
          mapping.truncate(file, limit);
        } finally {
          file.sync();
        }
        durable = true;
      }
    } finally {
      fileLock.unlock();
    }
  }

  void readIfOpen(ByteBuffer target, int offset) throws IOException {
    fileLock.lock();
    try {
      if (file != null) {
        file.read(target, offset);
      }
    } finally {
      fileLock.unlock();
    }
  }

  /** Closes the file. The mapping remains valid. */
  public void closeFile() throws IOException {
    fileLock.lock();
    try {
      if (file != null) {
        file.close();
        file = null;
      }
    } finally {
      fileLock.unlock();
    }
  }

  /** Closes the file and releases the mapping. No thread may read the segment now or later. */
  public void release() throws IOException {
    mapping.release();
    closeFile();
  }

  /** Returns the size of the obsolete records and control records of a full segment. */
  public long dead() {
    return limit - SegmentHeader.BYTES - live() - tombstones();
  }

  public long live() {
    return live.get();
  }

  public long tombstones() {
    return tombstones.get();
  }

  public long lastSequence() {
    return lastSequence.get();
  }

  public void addLive(long bytes) {
    live.setRelease(live() + bytes);
  }

  public void addTombstone(long bytes) {
    tombstones.setRelease(tombstones() + bytes);
  }

  public long birthSequence() {
    return birthSequence;
  }

  /** Records that no tombstone up to {@code sequence} hides a record of this segment. */
  public void setBirthSequence(long sequence) {
    birthSequence = sequence;
  }

  public void observeSequence(long sequence) {
    if (sequence > lastSequence()) {
      lastSequence.setRelease(sequence);
    }
  }

  /** Sets all counters, to load them from the index file or to reset them before recovery. */
  public void restore(long liveBytes, long tombstoneBytes, long firstSequence, long sequence) {
    birthSequence = firstSequence;
    live.set(liveBytes);
    tombstones.set(tombstoneBytes);
    lastSequence.setRelease(sequence);
  }

  /** Returns whether the file has only zeros where a record header at {@code offset} would be. */
  public boolean isBlank(int offset) throws IOException {
    int end = Math.min(limit, offset + RecordFormat.HEADER);
    return new WrittenBytes(unsealed(), salt).last(offset, end) < 0;
  }

  /** Returns the offset of the last written byte at or after {@code from}, or -1 if none. */
  public int lastWritten(int from) throws IOException {
    WrittenBytes written = new WrittenBytes(unsealed(), salt);
    return header.reused() ? written.lastOfRecords(from, limit) : written.last(from, limit);
  }

  @Override
  public String toString() {
    return path.getFileName().toString();
  }

  /**
   * Finds the end of the written data in a segment. It uses file reads instead of the mapping,
   * because some file systems allocate a page even for a mapped read of a hole, which faults when
   * the disk is full.
   */
  private static final class WrittenBytes {
    private static final int CHUNK = 1 << 16;
    private static final byte[] ZEROS = new byte[CHUNK];

    private final StorageFile file;
    private final int salt;

    WrittenBytes(StorageFile file, int salt) {
      this.file = file;
      this.salt = salt;
    }

    /** Returns the offset of the last nonzero byte in [from, to), or -1 if there is none. */
    int last(int from, int to) throws IOException {
      byte[] chunk = new byte[Math.min(CHUNK, Math.max(0, to - from))];
      for (int end = to; end > from; ) {
        int start = Math.max(from, end - chunk.length);
        int read = file.read(ByteBuffer.wrap(chunk, 0, end - start), start);
        boolean blank = read <= 0 || Arrays.equals(chunk, 0, read, ZEROS, 0, read);
        for (int last = read - 1; !blank && last >= 0; last--) {
          if (chunk[last] != 0) {
            return start + last;
          }
        }
        end = start;
      }
      return -1;
    }

    /** Like {@link #last}, but for a reused file: counts only records with this segment's salt. */
    int lastOfRecords(int from, int to) throws IOException {
      CRC32C crc = new CRC32C();
      byte[] chunk = new byte[CHUNK];
      for (int end = to; end - from >= RecordFormat.HEADER; ) {
        int start = Math.max(from, end - chunk.length & -8);
        int read = file.read(ByteBuffer.wrap(chunk, 0, end - start), start);
        for (int at = read - RecordFormat.HEADER & -8; at >= 0; at -= 8) {
          if (RecordFormat.isHeaderValid(chunk, at, salt, crc)) {
            long size = RecordFormat.size(RecordFormat.shape(chunk, at));
            return (int) Math.min(to, start + at + size) - 1;
          }
        }
        end = start + (start == from ? 0 : RecordFormat.HEADER - 8);
      }
      return -1;
    }
  }
}
