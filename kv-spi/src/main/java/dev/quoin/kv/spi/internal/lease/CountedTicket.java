package dev.quoin.kv.spi.internal.lease;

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
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A ticket for stores without server-side leases. The entry has its own expiry and is numbered from
 * a counter that remains after the queue empties. That number is the fencing token. Clients of
 * earlier releases use the same entries.
 */
final class CountedTicket implements TicketHandle {
  private record Enqueued(long number, Ticket ticket, long sentNanos) {}

  private final TicketQueue queue;
  private final RunningLease lease;
  private final Enqueued enqueued;
  private final LeasedEntry entry;

  private CountedTicket(TicketQueue queue, Enqueued enqueued) {
    this.queue = queue;
    this.lease = queue.lease();
    this.enqueued = enqueued;
    this.entry =
        new LeasedEntry(
            lease, queue.keyspace(), key(), enqueued.ticket()::is, null, enqueued.sentNanos());
  }

  /**
   * Joins a queue, directly as a holder if a permit is free. Returns null if none is free and
   * {@code waits} is false.
   */
  static @Nullable CountedTicket enqueue(
      TicketQueue queue, Ticket ticket, boolean waits, WaitDeadline deadline) {
    Enqueued enqueued;
    try {
      enqueued = queue.lease().kv().transact(tx -> enqueue(queue, tx, ticket, waits));
    } catch (KvException e) {
      // If the write lands after this search, the ticket is never renewed and simply expires.
      enqueued = e.outcome() == Outcome.NOT_APPLIED ? null : find(queue, ticket, deadline, e);
      if (enqueued == null) {
        throw e;
      }
    }
    if (enqueued == null) {
      return null;
    }
    CountedTicket counted = new CountedTicket(queue, enqueued);
    if (enqueued.ticket().isHolder()) {
      counted.entry.markHeld(enqueued.sentNanos());
    }
    queue.lease().add(counted.entry);
    return counted;
  }

  private static @Nullable Enqueued enqueue(
      TicketQueue queue, Transaction tx, Ticket ticket, boolean waits) {
    long sent = queue.lease().nanos();
    boolean isFree = hasFreePermit(queue, tx, KeyRange.prefix(queue.prefix()));
    if (!isFree && !waits) {
      return null;
    }
    long number =
        tx.get(RunningLease.KEYSPACE, queue.counter())
                .map(it -> Long.parseLong(it.value().toUtf8()))
                .orElse(0L)
            + 1;
    Ticket enqueued = isFree ? ticket.holding() : ticket;
    tx.put(RunningLease.KEYSPACE, queue.counter(), Bytes.utf8(Long.toString(number)));
    tx.put(
        RunningLease.KEYSPACE,
        queue.key(number),
        enqueued.value(),
        Expiry.after(queue.lease().time()));
    return new Enqueued(number, enqueued, sent);
  }

  /** Searches the queue for a ticket whose write had an unknown outcome. */
  private static @Nullable Enqueued find(
      TicketQueue queue, Ticket ticket, WaitDeadline deadline, KvException writeFailure) {
    // Clear the interrupt that may have failed the write, or it would fail this scan too.
    boolean wasInterrupted = Thread.interrupted();
    try {
      ScanIterator all =
          new ScanIterator(
              deadline.limit(queue.keyspace()), Scan.prefix(queue.prefix()).reversed());
      while (all.hasNext()) {
        Entry found = all.next();
        if (ticket.is(found.value())) {
          // Treat it as waiting: its expiration time is unknown until it is written again.
          return new Enqueued(queue.number(found.key()), ticket, queue.lease().nanos());
        }
      }
    } catch (KvException e) {
      writeFailure.addSuppressed(e);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
    return null;
  }

  private static boolean hasFreePermit(TicketQueue queue, Transaction tx, KeyRange range) {
    long count = 0;
    for (Scan next = Scan.range(range).limit(queue.permits()).keysOnly(); next != null; ) {
      Page page = tx.scan(RunningLease.KEYSPACE, next);
      count += page.entries().size();
      next = page.next();
    }
    return count < queue.permits();
  }

  @Override
  public Bytes key() {
    return queue.key(enqueued.number());
  }

  @Override
  public long token() {
    return enqueued.number();
  }

  @Override
  public boolean isHeld() {
    return entry.isHeld();
  }

  @Override
  public boolean isTracked() {
    return lease.has(entry);
  }

  @Override
  public List<Entry> readAhead(WaitDeadline deadline) {
    return queue.readUpTo(key(), deadline);
  }

  @Override
  public void confirm(List<Entry> ahead, WaitDeadline deadline) {
    Long sent =
        lease
            .kv()
            .transact(
                tx -> {
                  long now = lease.nanos();
                  if (!hasFreePermit(queue, tx, KeyRange.of(queue.prefix(), key()))
                      || tx.get(RunningLease.KEYSPACE, key()).isEmpty()) {
                    return null;
                  }
                  tx.put(
                      RunningLease.KEYSPACE,
                      key(),
                      enqueued.ticket().holding().value(),
                      Expiry.after(lease.time()));
                  return now;
                });
    if (sent != null) {
      entry.markHeld(sent);
    }
  }

  @Override
  public void release(Duration wait) {
    lease.release(entry.renewalKey(), entry, lease.nanos(), wait);
  }
}
