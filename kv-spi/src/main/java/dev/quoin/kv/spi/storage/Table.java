package dev.quoin.kv.spi.storage;

/**
 * A handle to one sorted map in an engine. It is valid only with the engine that returned it, and
 * only until the table is dropped. Handles are immutable and hold no resources.
 */
public interface Table {
  /** Returns the name that was passed to {@link StorageEngine#table}. */
  String name();
}
