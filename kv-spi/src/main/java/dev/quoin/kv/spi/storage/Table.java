package dev.quoin.kv.spi.storage;

/**
 * A handle to one sorted map in an engine. It is valid only with the engine that returned it, and
 * only until the table is dropped. Handles are immutable and hold no resources.
 *
 * <p>Reads, writes and {@link StorageEngine#dropTable} fail with {@code INVALID_ARGUMENT} for any
 * other handle, including one from before a reopen. They fail with {@code NOT_FOUND} for the handle
 * of a dropped table, even if a new table has its name.
 */
public interface Table {
  /** Returns the name that was passed to {@link StorageEngine#table}, even after closing. */
  String name();
}
