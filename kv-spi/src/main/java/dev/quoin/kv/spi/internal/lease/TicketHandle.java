package dev.quoin.kv.spi.internal.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import java.time.Duration;
import java.util.List;

/** A ticket in a {@link TicketQueue} that this process keeps alive with a lease. Thread-safe. */
interface TicketHandle {
  Bytes key();

  /** Returns the fencing token for this ticket. */
  long token();

  /** Returns whether the ticket is marked as a holder, in which case losing it ends the lease. */
  boolean isHeld();

  /** Returns whether the lease still renews this ticket. */
  boolean isTracked();

  /**
   * Reads this ticket's entry, followed by those ahead of it, nearest first. Those beyond the
   * number of permits may be omitted. Returns an empty list if the caller must join the queue
   * again.
   */
  List<Entry> readAhead(WaitDeadline deadline);

  /**
   * Marks the ticket as a holder, provided that it is still at the front of the queue.
   *
   * @param ahead this ticket's entry and all entries before it, as just read
   */
  void confirm(List<Entry> ahead, WaitDeadline deadline);

  /**
   * Deletes the ticket if that has not been done yet. Blocks for at most {@code wait}, and
   * continues in the background if it fails.
   */
  void release(Duration wait);
}
