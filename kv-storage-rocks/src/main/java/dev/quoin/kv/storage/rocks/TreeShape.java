package dev.quoin.kv.storage.rocks;

import org.rocksdb.MutableColumnFamilyOptionsInterface;

/**
 * The sizes of memtables, files and levels, scaled to the space that the store can use. A
 * compaction frees its input only when it ends, so on a small disk every step must be small.
 *
 * <p>Below a capacity of 8 GiB, a memtable and a table file take 1/128 of it, but at least 256 KiB,
 * and the headroom is 16 such units. Existing files keep their size until they are compacted.
 *
 * @param unitBytes the size from which all others are derived
 * @param bufferBytes the size of a table's memtable
 */
record TreeShape(long unitBytes, long bufferBytes) {
  private static final long MIN_UNIT_BYTES = 256 << 10;

  /** RocksDB's default size of memtables and files. */
  private static final long MAX_UNIT_BYTES = 64 << 20;

  private static final int UNITS_PER_DISK = 128;

  /** Returns the shape for a store whose files and free disk space add up to {@code capacity}. */
  static TreeShape of(RocksOptions options, long capacity) {
    long unit = Math.max(MIN_UNIT_BYTES, Math.min(MAX_UNIT_BYTES, capacity / UNITS_PER_DISK));
    long configured = options.tableBufferBytes();
    return new TreeShape(unit, unit < MAX_UNIT_BYTES ? Math.min(unit, configured) : configured);
  }

  /** Returns the usual input of one compaction: level 0 and the level below it. */
  long stepBytes() {
    return 8 * unitBytes;
  }

  /** Returns the space to keep free: a step, and as much for the deletes that arrive meanwhile. */
  long headroomBytes() {
    return 2 * stepBytes();
  }

  /** Returns the amount of deleted data that is worth a flush or a compaction. */
  long minGarbageBytes() {
    return Math.min(unitBytes, bufferBytes) / 4;
  }

  /** Returns the limit on all write-ahead logs, which a rarely written table would pin forever. */
  long logBytes() {
    return 4 * Math.min(unitBytes, Math.max(MIN_UNIT_BYTES, bufferBytes));
  }

  void applyTo(MutableColumnFamilyOptionsInterface<?> table) {
    boolean small = unitBytes < MAX_UNIT_BYTES;
    table.setWriteBufferSize(bufferBytes);
    table.setTargetFileSizeBase(unitBytes);
    table.setMaxBytesForLevelBase(4 * unitBytes);
    table.setMaxCompactionBytes(stepBytes() / 2); // RocksDB widens a step to twice this.
    // On a small disk, slow writers down early but never stop them: they would wait forever for a
    // compaction that lacks space.
    table.setLevel0SlowdownWritesTrigger(small ? 12 : 20);
    table.setLevel0StopWritesTrigger(small ? 1 << 20 : 36);
  }
}
