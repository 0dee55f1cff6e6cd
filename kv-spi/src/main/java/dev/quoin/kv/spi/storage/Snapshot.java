package dev.quoin.kv.spi.storage;

/**
 * A consistent, read-only view of all tables of an engine, which never shows part of a batch.
 * Thread-safe. A snapshot may pin old data, so close it promptly. Once it is closed, reads from it
 * or its cursors fail with {@code CLOSED}. A table that was created after the snapshot either reads
 * as empty or fails with {@code NOT_FOUND}.
 *
 * <p>An engine may end snapshots whose old data would exhaust the heap. Their reads then fail with
 * {@code HISTORY_GONE}, and those of a cursor that was opened on the engine with {@code
 * OVERLOADED}.
 */
public interface Snapshot extends StorageReader, AutoCloseable {
  /**
   * Declares that this snapshot may stay open for long, as during a backup, so that the engine does
   * not report it as a leak. Does nothing by default.
   */
  default void markAsLongLived() {}

  /** Releases the snapshot. Idempotent, and safe after the engine is closed. */
  @Override
  void close();
}
