package dev.quoin.kv.spi.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A ticket for stores that keep no leases: an entry with an expiry of its own, numbered by a
 * counter that stays when the queue is empty. The number is the fencing token. Earlier releases use
 * the same entries.
 */
final class CountedTicket implements Claim {
  private record Drawn(long number, Ticket ticket, long sentNanos) {}

  private final TicketQueue queue;
  private final RunningLease lease;
  private final Drawn drawn;
  private final LeasedEntry entry;

  private CountedTicket(TicketQueue queue, Drawn drawn) {
    this.queue = queue;
    this.lease = queue.lease();
    this.drawn = drawn;
    this.entry =
        new LeasedEntry(
            lease, queue.keyspace(), key(), drawn.ticket()::is, null, drawn.sentNanos());
  }

  /**
   * Joins a queue, as a holder if a place is free.
   *
   * @return null if none is free and the caller does not wait
   */
  static @Nullable CountedTicket draw(TicketQueue queue, Ticket ticket, boolean waits) {
    Drawn drawn;
    try {
      drawn = queue.lease().kv().transact(tx -> draw(queue, tx, ticket, waits));
    } catch (KvException e) {
      // A ticket that arrives later than this is not renewed, and expires.
      drawn = e.outcome() == Outcome.NOT_APPLIED ? null : find(queue, ticket, e);
      if (drawn == null) {
        throw e;
      }
    }
    if (drawn == null) {
      return null;
    }
    CountedTicket counted = new CountedTicket(queue, drawn);
    if (drawn.ticket().isHolder()) {
      counted.entry.held(drawn.sentNanos());
    }
    queue.lease().add(counted.entry);
    return counted;
  }

  private static @Nullable Drawn draw(
      TicketQueue queue, Transaction tx, Ticket ticket, boolean waits) {
    long sent = queue.lease().nanos();
    boolean isFree = hasPlace(queue, tx, KeyRange.prefix(queue.prefix()));
    if (!isFree && !waits) {
      return null;
    }
    long number =
        tx.get(Leases.KEYSPACE, queue.counter())
                .map(it -> Long.parseLong(it.value().toUtf8()))
                .orElse(0L)
            + 1;
    Ticket drawn = isFree ? ticket.holding() : ticket;
    tx.put(Leases.KEYSPACE, queue.counter(), Bytes.utf8(Long.toString(number)));
    tx.put(Leases.KEYSPACE, queue.key(number), drawn.value(), Expiry.after(queue.lease().time()));
    return new Drawn(number, drawn, sent);
  }

  /** Looks for a ticket whose write is in doubt. */
  private static @Nullable Drawn find(TicketQueue queue, Ticket ticket, KvException doubt) {
    // An interrupt may be why it is in doubt, and must not keep the ticket from being found.
    boolean wasInterrupted = Thread.interrupted();
    try {
      ScanIterator all = new ScanIterator(queue.keyspace(), Scan.prefix(queue.prefix()).reversed());
      while (all.hasNext()) {
        Entry found = all.next();
        if (ticket.is(found.value())) {
          // Not as a holder: its expiry is known only after another write.
          return new Drawn(queue.number(found.key()), ticket, queue.lease().nanos());
        }
      }
    } catch (KvException e) {
      doubt.addSuppressed(e);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
    return null;
  }

  private static boolean hasPlace(TicketQueue queue, Transaction tx, KeyRange range) {
    long count = 0;
    for (Scan next = Scan.range(range).limit(queue.places()).keysOnly(); next != null; ) {
      Page page = tx.scan(Leases.KEYSPACE, next);
      count += page.entries().size();
      next = page.next();
    }
    return count < queue.places();
  }

  @Override
  public Bytes key() {
    return queue.key(drawn.number());
  }

  @Override
  public long token() {
    return drawn.number();
  }

  @Override
  public boolean isHeld() {
    return entry.isHeld();
  }

  @Override
  public boolean isKept() {
    return lease.has(entry);
  }

  @Override
  public void confirm(List<Entry> ahead) {
    Long sent =
        lease
            .kv()
            .transact(
                tx -> {
                  long now = lease.nanos();
                  if (!hasPlace(queue, tx, KeyRange.of(queue.prefix(), key()))
                      || tx.get(Leases.KEYSPACE, key()).isEmpty()) {
                    return null;
                  }
                  tx.put(
                      Leases.KEYSPACE,
                      key(),
                      drawn.ticket().holding().value(),
                      Expiry.after(lease.time()));
                  return now;
                });
    if (sent != null) {
      entry.held(sent);
    }
  }

  @Override
  public void release() {
    lease.release(entry.place(), entry);
  }
}
