package dev.quoin.kv.spi.internal.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Edit.Lease.Action;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A ticket that is owned by a server-side lease.
 *
 * <p>Its fencing token comes from the store's clock, so an empty queue leaves no entries behind and
 * tokens keep increasing after a restore.
 */
abstract sealed class OwnedTicket implements TicketHandle permits AppendedTicket, SequencedTicket {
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
    OwnedTicket written;
    try {
      StoreLeases.Attached attached = store.attach(queue.keyspace(), write, deadline);
      if (attached == null) {
        return null;
      }
      written = constructor.apply(attached);
      if (holds && attached.done().failedCheck() == Response.Transacted.SUCCEEDED) {
        written.holdIfAlive();
      }
      attached.shard().tickets().add(written);
    } catch (RuntimeException | Error e) {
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
  }

  @Override
  public Bytes key() {
    return key;
  }

  @Override
  public long token() {
    return token;
  }

  @Override
  public boolean isHeld() {
    return isHeld;
  }

  @Override
  public boolean isTracked() {
    return shard.tickets().contains(this);
  }

  /** Stops tracking the ticket and wakes its waiter. Returns false if it was already untracked. */
  boolean untrack() {
    boolean wasTracked = shard.tickets().remove(this);
    queue.lease().wake(this);
    return wasTracked;
  }

  @Override
  public void release(Duration wait) {
    if (untrack()) {
      isHeld = false;
      shard.cleanUp(key, Action.RELEASE, queue.lease().nanos(), wait);
    }
  }
}
