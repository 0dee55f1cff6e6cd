package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One file of records. Written from front to back while it is the end of the log (or the output of
 * compaction), then cut, synced and never written again. Read by any thread through a map, which
 * lives as long as somebody refers to this object, the file's name or not.
 *
 * <p>The counters are written under the write lock and read by anybody as estimates.
 */
public final class Segment {
  public final long id;
  final int slot;
  public final Path path;
  public final SegmentHeader header;
  public final int salt;

  /** Of {@link OpenViews}: no view from before it has this segment. */
  final long epoch;

  private final int capacity;
  private final ByteBuffer map;
  private final DamageReports damages;
  private final ColdReads cold;

  /** Whether the file may have other names, under which somebody relies on what is in it. */
  private volatile boolean shared;

  private final ReentrantLock fileLock = new ReentrantLock();
  private @Nullable StorageFile file;
  private boolean durable;

  /** Whether all records are durable, of a segment that is full but not yet cut. */
  private boolean fullIsDurable;

  /** Up to where there may be records; everything beyond is never read. */
  private volatile int limit;

  /** Bytes of records that are the newest of their keys and no tombstones. */
  private volatile long live;

  /** Bytes of tombstones. */
  private volatile long tombstones;

  /** As in the header, or later where more is known. */
  private volatile long born;

  /** The highest sequence in here. */
  private volatile long lastSequence;

  Segment(
      Path path,
      SegmentHeader header,
      StorageFile file,
      ByteBuffer map,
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
    this.map = map;
    this.file = file;
    this.limit = capacity;
    this.born = header.born();
    this.damages = damages;
  }

  public int capacity() {
    return capacity;
  }

  /** Returns a view of the whole file, up to the capacity. */
  ByteBuffer map() {
    return map;
  }

  /** Returns a view of what was written. */
  ByteBuffer written() {
    return map.slice(0, limit);
  }

  boolean isShared() {
    return shared;
  }

  /** Says that what is in the file must stay, whatever becomes of this segment. */
  public void share() {
    shared = true;
  }

  public int limit() {
    return limit;
  }

  /** Says that nothing follows {@code end}. */
  public void limitTo(int end) {
    limit = end;
  }

  public long address(int offset) {
    return Address.of(slot, offset);
  }

  /** Announces a random read of a record, or of its key; see {@link ColdReads}. */
  public void fetch(int offset, boolean withValue) {
    cold.fetch(map, offset, limit, withValue);
  }

  public long shapeAt(int offset) {
    return map.getLong(offset + 16);
  }

  public long sequenceAt(int offset) {
    return map.getLong(offset + 8) >>> 8;
  }

  public boolean isTombstone(int offset) {
    return (map.get(offset + 15) & RecordFormat.TOMBSTONE) != 0;
  }

  /** Returns whether the record at {@code offset} is of this table and key. */
  public boolean holds(int offset, int table, byte[] key, int from, int length) {
    long shape = shapeAt(offset);
    if (shape >>> 25 != ((long) table << 15 | length)) {
      return false;
    }
    int at = offset + RecordFormat.HEADER;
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
  }

  /**
   * Returns whether the record at {@code offset} is of this table and its key has this hash. So one
   * of another key is told from one that is damaged or cannot be read.
   */
  public boolean hasHash(int offset, int table, long hash, long seed) {
    long shape = shapeAt(offset);
    int length = RecordFormat.keyLength(shape);
    return RecordFormat.table(shape) == table
        && length <= limit - offset - RecordFormat.HEADER
        && KeyHash.isSameEntry(hash, KeyHash.of(map, offset + RecordFormat.HEADER, length, seed));
  }

  /** Returns the key of the record at {@code offset}, without looking at its checksum. */
  public byte[] keyAt(int offset) {
    byte[] key = new byte[boundedKeyLength(offset)];
    map.get(offset + RecordFormat.HEADER, key);
    return key;
  }

  /** Copies the key of the record at {@code offset} into {@code target} and returns its length. */
  public int copyKey(int offset, byte[] target, int at) {
    int length = boundedKeyLength(offset);
    map.get(offset + RecordFormat.HEADER, target, at, length);
    return length;
  }

  /** Compares the key of the record at {@code offset} with another. */
  public int compareKey(int offset, byte[] key, int from, int length) {
    int mine = boundedKeyLength(offset);
    int at = offset + RecordFormat.HEADER;
    int shorter = Math.min(mine, length);
    for (int i = 0; i < shorter; i++) {
      int difference = (map.get(at + i) & 0xFF) - (key[from + i] & 0xFF);
      if (difference != 0) {
        return difference;
      }
    }
    return mine - length;
  }

  private int boundedKeyLength(int offset) {
    int length = RecordFormat.keyLength(shapeAt(offset));
    if (length > limit - offset - RecordFormat.HEADER) {
      throw damages.at(path, offset, "its key of " + length + " bytes leaves the segment");
    }
    return length;
  }

  /**
   * Copies a whole record to the heap and checks it there: a checksum taken of mapped memory would
   * end the process if the file was cut by somebody else.
   */
  public byte[] read(int offset) {
    int room = limit - offset;
    if (room < RecordFormat.HEADER) {
      throw damages.at(path, offset, "the segment ends at " + limit);
    }
    int length = RecordFormat.length(shapeAt(offset));
    if (length > room) {
      throw damages.at(path, offset, "a record of " + length + " bytes leaves the segment");
    }
    byte[] record = new byte[length];
    map.get(offset, record);
    CRC32C crc = new CRC32C();
    if (!RecordFormat.isHeaderWhole(record, 0, salt, crc)
        || !RecordFormat.isBodyWhole(record, 0, length, crc)) {
      throw damages.at(path, offset, "the record's checksum does not hold");
    }
    return record;
  }

  /** Copies header and key of a record, of which only the header is checked. */
  public byte[] readKey(int offset) {
    int length = RecordFormat.HEADER + boundedKeyLength(offset);
    byte[] record = new byte[length];
    map.get(offset, record);
    if (record[length - 1] == 0) {
      MapFaults.surface(); // the copying may have ended early
    }
    if (!RecordFormat.isHeaderWhole(record, 0, salt, new CRC32C())) {
      throw damages.at(path, offset, "the checksum of the record's header does not hold");
    }
    return record;
  }

  /** Writes records at {@code offset}; only while the segment is being written. */
  public void write(ByteBuffer records, int offset) throws IOException {
    unsealed().write(records, offset);
  }

  private StorageFile unsealed() throws IOException {
    StorageFile current = file;
    if (current == null) {
      throw new IOException(path + " is sealed");
    }
    return current;
  }

  /** Takes away what stands behind {@code end}, so that zeros follow. */
  public void clearBehind(int end) throws IOException {
    StorageFile current = file;
    if (current != null) {
      current.resize(end);
      current.resize(capacity);
    }
  }

  /** Writes what is there up to {@code end} once more, as it may only seem to be on the disk. */
  public void writeAgain(int end) throws IOException {
    StorageFile current = unsealed();
    ByteBuffer chunk = ByteBuffer.allocate(1 << 18);
    for (int at = 0; at < end; at += chunk.limit()) {
      chunk.clear().limit(Math.min(chunk.capacity(), end - at));
      current.read(chunk, at);
      current.write(chunk.rewind(), at);
    }
  }

  /** Makes what is in the file durable; does nothing for one that is sealed. */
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

  /** As {@link #force}, for a segment that is full: once is enough. */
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

  /** Cuts the file at its limit and makes it durable. Harmless if it happened before. */
  public void cut() throws IOException {
    fileLock.lock();
    try {
      if (file != null && !durable) {
        file.resize(limit);
        file.sync();
        durable = true;
      }
    } finally {
      fileLock.unlock();
    }
  }

  /** Reads from the file, unless it is closed by now. */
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

  /** Lets go of the file; the map stays. */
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

  public long live() {
    return live;
  }

  public long tombstones() {
    return tombstones;
  }

  public long lastSequence() {
    return lastSequence;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer, under the write lock
  public void addLive(long bytes) {
    live += bytes;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer, under the write lock
  public void addTombstone(long bytes) {
    tombstones += bytes;
  }

  public long born() {
    return born;
  }

  /** Says that no record in here has a sequence up to this one. */
  void bornAt(long sequence) {
    born = sequence;
  }

  public void sawSequence(long sequence) {
    if (sequence > lastSequence) {
      lastSequence = sequence;
    }
  }

  /** Sets all counters, when they are read from a file. */
  public void restore(long liveBytes, long tombstoneBytes, long firstSequence, long sequence) {
    born = firstSequence;
    live = liveBytes;
    tombstones = tombstoneBytes;
    lastSequence = sequence;
  }

  /** Returns whether nothing was written at {@code offset}, where a header would be. */
  public boolean isBlank(int offset) throws IOException {
    int end = Math.min(limit, offset + RecordFormat.HEADER);
    return new WrittenBytes(unsealed(), salt).last(offset, end) < 0;
  }

  /** Finds where the last byte stands that was written at or after {@code from}; -1 if nowhere. */
  public int lastWritten(int from) throws IOException {
    WrittenBytes written = new WrittenBytes(unsealed(), salt);
    return header.reused() ? written.lastOfRecords(from, limit) : written.last(from, limit);
  }

  @Override
  public String toString() {
    return path.getFileName().toString();
  }
}
