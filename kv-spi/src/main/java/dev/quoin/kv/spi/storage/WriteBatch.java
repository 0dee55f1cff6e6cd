package dev.quoin.kv.spi.storage;

import dev.quoin.kv.Bytes;

/**
 * A set of writes, to any tables of one engine, that {@link StorageEngine#write} applies
 * atomically. If a key occurs more than once, its last write wins.
 *
 * <p>A batch is not thread-safe. It is designed for reuse through {@link #clear}, and keeps its
 * memory until it is closed. Closing the engine does not close its batches. Once a batch is closed,
 * adding to it, {@link #count}, {@link #bytes}, {@link #clear} and writing it fail with {@code
 * CLOSED}.
 */
public interface WriteBatch extends AutoCloseable {
  /**
   * Adds a put. The batch may either copy the key and value or keep references to them.
   *
   * @throws dev.quoin.kv.KvException {@code TOO_LARGE} if an engine limit is exceeded, or {@code
   *     INVALID_ARGUMENT} if the key is empty or the table belongs to another engine; the batch is
   *     then unchanged. A dropped table and the limit of the whole batch may be reported here or by
   *     {@link StorageEngine#write}.
   */
  default void put(Table table, Bytes key, Bytes value) {
    put(table, key, Bytes.EMPTY, value);
  }

  /** Adds a put whose value consists of {@code head} followed by {@code body}. */
  void put(Table table, Bytes key, Bytes head, Bytes body);

  /** Adds a delete, which has no effect if the key is absent. It fails as a put does. */
  void delete(Table table, Bytes key);

  /**
   * Declares, until the batch is cleared, that its entries come from a backup or a salvage, or take
   * the place of as many that it deletes. An engine that limits the memory for its keys should then
   * allow a margin, because the same keys may take slightly more memory than they did in the
   * original store.
   */
  default void markAsRestored() {}

  /**
   * Declares, until the batch is cleared, that it is a step toward freeing space: it changes only
   * when entries expire, or it is small and deletes as many entries as it creates. An engine that
   * keeps disk space free for deletes should let the batch use up to half of that space.
   */
  default void markAsExpiryChange() {}

  /** Returns the number of writes in this batch, including repeated writes of a key. */
  int count();

  /**
   * Returns the approximate number of bytes that the engine will write for this batch. Each write
   * adds the size of its key and value, and an overhead of less than 900 bytes.
   */
  long bytes();

  /** Removes all writes, so that the batch can be reused. */
  void clear();

  /** Releases the batch's memory. Idempotent, and safe after the engine is closed. */
  @Override
  void close();
}
