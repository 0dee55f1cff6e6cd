package dev.quoin.kv.spi.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import java.util.List;

/** A ticket in the queue of a lock, semaphore or election, kept alive by a lease. Thread-safe. */
interface Claim {
  Bytes key();

  /** Returns the fencing token that its holder gets. */
  long token();

  /** Returns whether the ticket says that it holds, and the lease depends on it. */
  boolean isHeld();

  /** Returns whether the lease still keeps it alive. */
  boolean isKept();

  /**
   * Writes that it is this ticket's turn, if it still is.
   *
   * @param ahead the ticket's own entry and all before it, as just read
   */
  void confirm(List<Entry> ahead);

  /** Removes the ticket, unless that was done. Blocks. */
  void release();
}
