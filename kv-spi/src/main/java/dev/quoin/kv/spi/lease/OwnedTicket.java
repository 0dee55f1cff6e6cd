package dev.quoin.kv.spi.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Edit.Lease.Action;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A ticket that a lease owns in the store.
 *
 * <p>Its token comes from the store's time, so a queue that is empty leaves nothing behind and
 * tokens keep growing after a restore. Its key starts with {@code +}, and so sorts before the
 * tickets of {@link CountedTicket}, which wait for it. Once such a client has left a counter,
 * tickets are numbered from that counter too, so that the queue stays fair.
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
   * Joins a queue, as a holder if a place is free.
   *
   * @return null if none is free and the caller does not wait
   */
  static @Nullable OwnedTicket draw(
      TicketQueue queue, StoreLeases store, Ticket ticket, boolean waits) {
    // Most locks are free, and then one request is enough.
    OwnedTicket drawn = queue.isCounted() ? null : tryDraw(queue, store, ticket, null, List.of());
    while (drawn == null) {
      queue.lease().checkValid();
      List<Entry> tail = queue.read(KeyRange.prefix(queue.prefix()), queue.places());
      if (tail.size() == queue.places() && !waits) {
        return null;
      }
      drawn =
          tryDraw(queue, store, ticket, queue.keyspace().get(queue.counter()).orElse(null), tail);
    }
    return drawn;
  }

  /** Returns null if the counter or the last tickets are no longer as given. */
  private static @Nullable OwnedTicket tryDraw(
      TicketQueue queue,
      StoreLeases store,
      Ticket ticket,
      @Nullable Entry counter,
      List<Entry> tail) {
    boolean isFree = tail.size() < queue.places();
    KeyRange whole = KeyRange.prefix(queue.prefix());
    KeyRange seen = isFree ? whole : new KeyRange(tail.get(tail.size() - 1).key(), whole.to());
    List<Check> checks =
        List.of(
            new Check.Unchanged(
                Leases.KEYSPACE, queue.counter(), counter == null ? null : counter.version()),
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
              store.edit(Leases.KEYSPACE, queue.counter(), newToken, queue.keyspace().timeout()));
      key = queue.key(number);
      first =
          new Request.Put(
              Leases.KEYSPACE,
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
      first = new Request.Update(Leases.KEYSPACE, queue.counter(), newToken);
    }

    StoreLeases.Attached attached;
    try {
      attached =
          store.attach(
              id,
              queue.keyspace(),
              key,
              (isFree ? ticket.holding() : ticket).value(),
              checks,
              List.of(first));
    } catch (KvException e) {
      if (e.outcome() != Outcome.NOT_APPLIED) {
        abandon(queue, store, key, id, e);
      }
      throw e;
    }
    if (attached == null) {
      return null;
    }
    long token = number != 0 ? number : ((Response.Updated) attached.responses().get(0)).number();
    OwnedTicket drawn = new OwnedTicket(queue, store, attached.shard(), key, ticket, token);
    drawn.isHeld = isFree && drawn.isAlive();
    attached.shard().tickets().add(drawn);
    queue.lease().removeIfEnded(attached.shard());
    return drawn;
  }

  /** A ticket in doubt must not block the queue, least of all for its own client's next attempt. */
  private static void abandon(
      TicketQueue queue, StoreLeases store, Bytes key, long id, KvException doubt) {
    store.abandon(key, id);
    try {
      RunningLease.uninterrupted(
          () ->
              store.edit(
                  Leases.KEYSPACE,
                  key,
                  new Edit.Lease(Action.RELEASE, id, 0),
                  queue.lease().renewalTimeout()));
    } catch (KvException e) {
      doubt.addSuppressed(e);
    }
  }

  private static Check unchanged(KeyRange range, List<Entry> entries) {
    return new Check.RangeUnchanged(
        Leases.KEYSPACE, range, entries.size(), entries.stream().mapToLong(Check::digest).sum());
  }

  /** An answer may have taken so long that others hold the lock by now. */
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
  public boolean isKept() {
    return shard.tickets().contains(this);
  }

  @Override
  public void confirm(List<Entry> ahead) {
    Check check = unchanged(KeyRange.of(queue.prefix(), KeyRange.after(key)), ahead);
    StoreLeases.Attached attached =
        store.attach(
            shard.place().id(),
            queue.keyspace(),
            key,
            ticket.holding().value(),
            List.of(check),
            List.of());
    isHeld = attached != null && isAlive();
  }

  /** Stops keeping the ticket and wakes its waiter; returns whether it was kept until now. */
  boolean forget() {
    boolean wasKept = shard.tickets().remove(this);
    queue.lease().wake(this);
    return wasKept;
  }

  @Override
  public void release() {
    if (!forget()) {
      return;
    }
    boolean isRemoved = false;
    try {
      RunningLease.uninterrupted(() -> shard.edit(key, Action.RELEASE));
      isRemoved = isAlive();
    } finally {
      if (!isRemoved) {
        store.abandon(key, shard.place().id());
      }
    }
  }
}
