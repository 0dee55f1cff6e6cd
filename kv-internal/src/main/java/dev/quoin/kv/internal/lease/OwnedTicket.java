package dev.quoin.kv.internal.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.spi.message.Edit.Lease.Action;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A ticket in a {@link TicketQueue} that a lease of this process owns. Thread-safe.
 *
 * <p>Its fencing token comes from the store's clock, so an empty queue leaves no entries behind and
 * tokens keep increasing after a restore.
 */
abstract sealed class OwnedTicket permits AppendedTicket, SequencedTicket {
  final TicketQueue queue;
  final ShardLease shard;
  private final Bytes key;
  private final long token;
  private volatile boolean isHeld;

  OwnedTicket(TicketQueue queue, ShardLease shard, Bytes key, long token) {
    this.queue = queue;
    this.shard = shard;
    this.key = key;
    this.token = token;
  }

  /**
   * Writes a new ticket and starts tracking it. Returns null if the store has not written it.
   *
   * @param holds whether the ticket is a holder if the checks of the write succeed
   */
  static @Nullable OwnedTicket write(
      TicketQueue queue,
      StoreLeases store,
      StoreLeases.Attachment write,
      boolean holds,
      WaitDeadline deadline,
      Function<StoreLeases.Attached, OwnedTicket> constructor) {
    OwnedTicket written = null;
    try {
      StoreLeases.Attached attached = store.attach(queue.keyspace(), write, deadline);
      if (attached == null) {
        return null;
      }
      written = constructor.apply(attached);
      if (holds && attached.done().failedCheck() == Response.Transacted.SUCCEEDED) {
        written.holdIfAlive();
      }
      attached.shard().track(written);
    } catch (RuntimeException | Error e) {
      if (written != null) {
        written.untrack();
      }
      if (!RunningLease.isNotApplied(e)) {
        RunningLease.undo(() -> store.abandon(write.key(), write.id()));
      }
      throw e;
    }
    queue.lease().removeIfEnded(written.shard);
    return written;
  }

  /** Marks the ticket as a holder, unless its lease may have expired, as after a slow response. */
  final void holdIfAlive() {
    isHeld = shard.leftNanos(queue.lease().nanos()) > 0;
    shard.countIfHeld(this);
  }

  Bytes key() {
    return key;
  }

  /** Returns the fencing token. */
  long token() {
    return token;
  }

  /** Returns whether the ticket is marked as a holder, in which case losing it ends the lease. */
  boolean isHeld() {
    return isHeld;
  }

  /** Returns whether the lease still renews this ticket. */
  boolean isTracked() {
    return shard.isTracked(this);
  }

  /** Stops tracking the ticket and wakes its waiter. Returns false if it was already untracked. */
  boolean untrack() {
    boolean wasTracked = stopWaiting();
    makeWay();
    return wasTracked;
  }

  private boolean stopWaiting() {
    boolean wasTracked = shard.untrack(this);
    queue.lease().wake(this);
    return wasTracked;
  }

  /** Waits, without any request, while tickets of the same lease keep this one from a permit. */
  void awaitOwnTickets(WaitDeadline deadline) {}

  /** Returns whether other waiters of the same lease are known to be ahead of this ticket. */
  boolean waitsInMemory() {
    return false;
  }

  /** Wakes the tickets of the same lease that wait for this one. Idempotent. */
  void makeWay() {}

  /** Makes all tickets of the same lease in this queue consult the store, which has closed. */
  void wakeOwnTickets() {}

  /**
   * Reads this ticket's entry, followed by those ahead of it, nearest first. Those beyond the
   * number of permits may be omitted. Returns an empty list if the caller must join the queue
   * again.
   */
  abstract List<Entry> readAhead(WaitDeadline deadline);

  /**
   * Marks the ticket as a holder, provided that it is still at the front of the queue.
   *
   * @param ahead this ticket's entry and all entries before it, as just read
   */
  abstract void confirm(List<Entry> ahead, WaitDeadline deadline);

  /**
   * Deletes the ticket if that has not been done yet. Blocks for at most {@code wait}, and
   * continues in the background if it fails.
   */
  void release(Duration wait) {
    if (stopWaiting()) {
      isHeld = false;
      try {
        shard.cleanUp(key, Action.RELEASE, queue.lease().nanos(), wait);
      } finally {
        // Only now, or the next ticket would still find this one, and have to watch it.
        makeWay();
      }
    }
  }
}
