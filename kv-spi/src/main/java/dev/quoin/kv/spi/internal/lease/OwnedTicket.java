package dev.quoin.kv.spi.internal.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Edit.Lease.Action;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A ticket that is owned by a server-side lease.
 *
 * <p>Its fencing token comes from the store's clock, so an empty queue leaves no entries behind and
 * tokens keep increasing after a restore. Its key starts with {@code +} and therefore sorts before
 * any {@link CountedTicket}, so clients of that kind wait for it. Once such a client has created a
 * counter, these tickets are numbered from the counter too, which keeps the queue fair.
 */
final class OwnedTicket implements Claim {
  private static final char UNCOUNTED = '+';
  private static final int DIGITS = 16;

  private final TicketQueue queue;
  private final StoreLeases store;
  private final ShardLease shard;
  private final Bytes key;
  private final Ticket ticket;
  private final long token;
  private volatile boolean isHeld;

  private OwnedTicket(
      TicketQueue queue,
      StoreLeases store,
      ShardLease shard,
      Bytes key,
      Ticket ticket,
      long token) {
    this.queue = queue;
    this.store = store;
    this.shard = shard;
    this.key = key;
    this.ticket = ticket;
    this.token = token;
  }

  /**
   * Joins a queue, directly as a holder if a permit is free. Returns null if none is free and
   * {@code waits} is false.
   */
  static @Nullable OwnedTicket enqueue(
      TicketQueue queue, StoreLeases store, Ticket ticket, boolean waits, WaitDeadline deadline) {
    // Optimistically assume an empty queue: an uncontended lock then takes one request.
    OwnedTicket enqueued =
        queue.isCounted() ? null : tryEnqueue(queue, store, ticket, null, List.of(), deadline);
    while (enqueued == null) {
      queue.lease().checkValid();
      List<Entry> tail = queue.read(KeyRange.prefix(queue.prefix()), queue.permits(), deadline);
      if (tail.size() == queue.permits() && !waits) {
        return null;
      }
      enqueued =
          tryEnqueue(
              queue,
              store,
              ticket,
              deadline.limit(queue.keyspace()).get(queue.counter()).orElse(null),
              tail,
              deadline);
    }
    return enqueued;
  }

  /** Tries once to join the queue. Returns null if the counter or the tail has changed. */
  private static @Nullable OwnedTicket tryEnqueue(
      TicketQueue queue,
      StoreLeases store,
      Ticket ticket,
      @Nullable Entry counter,
      List<Entry> tail,
      WaitDeadline deadline) {
    boolean isFree = tail.size() < queue.permits();
    KeyRange whole = KeyRange.prefix(queue.prefix());
    KeyRange seen = isFree ? whole : new KeyRange(tail.get(tail.size() - 1).key(), whole.to());
    List<Check> checks =
        List.of(
            new Check.Unchanged(
                RunningLease.KEYSPACE, queue.counter(), counter == null ? null : counter.version()),
            unchanged(seen, tail));
    String last = tail.isEmpty() ? UNCOUNTED + "0".repeat(DIGITS) : queue.suffix(tail.get(0).key());

    long id = store.id();
    Edit.Lease newToken = new Edit.Lease(Action.TOKEN, id, 0);
    long number = 0;
    Bytes key;
    Request first;
    if (queue.isCounted() || counter != null || last.charAt(0) != UNCOUNTED) {
      long counted = counter == null ? 0 : Long.parseLong(counter.value().toUtf8());
      number =
          Math.max(
              counted + 1,
              store.edit(
                  RunningLease.KEYSPACE,
                  queue.counter(),
                  newToken,
                  deadline.limit(queue.keyspace()).timeout()));
      key = queue.key(number);
      first =
          new Request.Put(
              RunningLease.KEYSPACE,
              queue.counter(),
              Bytes.utf8(Long.toString(number)),
              PutOptions.ALWAYS);
    } else {
      long position = Long.parseLong(last.substring(1, 1 + DIGITS)) + 1;
      key =
          queue
              .prefix()
              .concat(
                  Bytes.utf8(
                      String.format(Locale.ROOT, "%c%016d-%s", UNCOUNTED, position, ticket.id())));
      first = new Request.Update(RunningLease.KEYSPACE, queue.counter(), newToken);
    }

    OwnedTicket enqueued;
    try {
      StoreLeases.Attached attached =
          store.attach(
              id,
              queue.keyspace(),
              key,
              (isFree ? ticket.holding() : ticket).value(),
              checks,
              List.of(first),
              deadline.limit(queue.keyspace()).timeout());
      if (attached == null) {
        return null;
      }
      long token = number != 0 ? number : ((Response.Updated) attached.responses().get(0)).number();
      enqueued = new OwnedTicket(queue, store, attached.shard(), key, ticket, token);
      enqueued.isHeld = isFree && enqueued.isAlive();
      attached.shard().tickets().add(enqueued);
    } catch (RuntimeException | Error e) {
      if (!RunningLease.isNotApplied(e)) {
        RunningLease.undo(() -> store.abandon(key, id));
      }
      throw e;
    }
    queue.lease().removeIfEnded(enqueued.shard);
    return enqueued;
  }

  private static Check unchanged(KeyRange range, List<Entry> entries) {
    return new Check.RangeUnchanged(
        RunningLease.KEYSPACE,
        range,
        entries.size(),
        entries.stream().mapToLong(Check::digest).sum());
  }

  /** Returns whether the lease is still valid in this shard, for example after a slow response. */
  private boolean isAlive() {
    return shard.leftNanos(queue.lease().nanos()) > 0;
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

  @Override
  public void confirm(List<Entry> ahead, WaitDeadline deadline) {
    Check check = unchanged(KeyRange.of(queue.prefix(), KeyRange.after(key)), ahead);
    StoreLeases.Attached attached =
        store.attach(
            shard.recordId().id(),
            queue.keyspace(),
            key,
            ticket.holding().value(),
            List.of(check),
            List.of(),
            deadline.limit(queue.keyspace()).timeout());
    isHeld = attached != null && isAlive();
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
