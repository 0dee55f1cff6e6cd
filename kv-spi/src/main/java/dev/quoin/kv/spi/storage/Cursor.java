package dev.quoin.kv.spi.storage;

import dev.quoin.kv.Bytes;

/**
 * Iterates over a range of one table, as of a single point in time.
 *
 * <p>A cursor is not thread-safe, except that any thread may call {@link #close}. Engines fetch
 * entries in chunks, to avoid a native call or a close check for each entry. An open cursor may pin
 * old data, so close it promptly. Once its engine is closed, {@link #key} and {@link #value} either
 * return the current entry, or fail with {@code CLOSED} or an {@link IllegalStateException}.
 */
public interface Cursor extends AutoCloseable {
  /**
   * Advances to the next entry.
   *
   * @return false if there are no more entries, in which case later calls also return false
   * @throws dev.quoin.kv.KvException {@code CLOSED} if the cursor, its snapshot or its engine is
   *     closed, {@code DAMAGED} or {@code IO_ERROR}
   */
  boolean next();

  /**
   * Hints that the caller will probably read this many more entries and then close the cursor, so
   * that the engine need not read further ahead. It changes no result. The default does nothing.
   */
  default void expect(long entries) {}

  /**
   * Returns the current key, which stays valid after the cursor moves or is closed.
   *
   * @throws IllegalStateException unless the last call to {@link #next} returned true
   */
  Bytes key();

  /**
   * Returns the current value, which stays valid after the cursor moves or is closed. It is empty
   * in a keys-only scan.
   *
   * @throws IllegalStateException unless the last call to {@link #next} returned true
   */
  Bytes value();

  /** Releases the cursor's resources. Idempotent, and safe after the engine is closed. */
  @Override
  void close();
}
