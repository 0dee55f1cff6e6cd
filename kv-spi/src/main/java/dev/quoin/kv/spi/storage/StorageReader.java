package dev.quoin.kv.spi.storage;

import dev.quoin.kv.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The read operations shared by a {@link StorageEngine}, which reads the latest state, and a {@link
 * Snapshot}, which reads a fixed point in time.
 */
public interface StorageReader {
  /**
   * Reads one value.
   *
   * <p>This method is thread-safe. It may wait for the disk, but never for writers or compaction.
   * The result is on the heap and stays valid after the engine is closed. It may be a view of a
   * larger array, so copy values that you retain in bulk.
   *
   * @return the value, or {@code null} if the key is absent
   * @throws dev.quoin.kv.KvException {@code DAMAGED} on a checksum mismatch, {@code
   *     INVALID_ARGUMENT} if the table belongs to another engine, {@code NOT_FOUND} if it was
   *     dropped, {@code CLOSED} or {@code IO_ERROR}
   */
  @Nullable Bytes get(Table table, Bytes key);

  /**
   * Opens a cursor before the first entry of a range. The cursor sees the state of this snapshot
   * or, on an engine, the state at the time of this call.
   *
   * @return the cursor, which the caller must close
   * @throws dev.quoin.kv.KvException for the same reasons as {@link #get}
   */
  Cursor scan(Table table, ScanRange range);
}
