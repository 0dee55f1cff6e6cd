package dev.quoin.kv.spi.log;

import dev.quoin.kv.Bytes;

/** Iterates over the records of a log in append order. Not thread-safe. */
public interface LogCursor extends AutoCloseable {
  /**
   * Advances to the next record. At the end of the log this returns false, and may be called again
   * after more records have been appended.
   *
   * @throws dev.quoin.kv.KvException {@code NOT_FOUND} if the record was dropped, {@code DAMAGED}
   *     or {@code CLOSED}
   */
  boolean next();

  /** Returns the position of the current record. */
  long position();

  /** Returns the current record, which stays valid after the cursor moves or is closed. */
  Bytes record();

  /** Releases the cursor's resources. Idempotent. */
  @Override
  void close();
}
