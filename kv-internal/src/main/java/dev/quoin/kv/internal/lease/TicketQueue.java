package dev.quoin.kv.internal.lease;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The FIFO queue behind a lock, semaphore or election. Each holder or waiter has one entry, called
 * a ticket, and the first {@code permits} tickets are the holders.
 *
 * <pre>
 * lock:{billing}/+1798837200120000.3f2a9c0011223344    holds 3f2a9c0011223344
 * lock:{billing}/+1798837200125000.77ab01d4c5e6f708    queued 77ab01d4c5e6f708
 * </pre>
 *
 * <p>A caller that waits uses a {@link SequencedTicket} where it can. Every kind of ticket counts
 * all that were written before it, so holders are ordered by the store's writes, independently of
 * any clock. The braces keep a queue in one shard if the keyspace uses the {@code tag} route rule.
 */
final class TicketQueue {
  private static final int MAX_PERMITS = 1_000;
  private static final int MAX_NAME_BYTES = 200;

  /**
   * The first character of a key that has a position instead of a number. It sorts before the
   * digits, so a client that numbers its ticket from the counter waits for all such tickets.
   */
  private static final char POSITIONED = '+';

  private static final int DIGITS = 16;

  /** Identifies a queue. */
  record Id(Bytes prefix, int permits) {
    /**
     * Returns how many waiters of one lease write their tickets at the same time. That is enough to
     * keep the queue filled. More would delay the releases for which they all wait.
     */
    int maxJoining() {
      return permits + 8;
    }
  }

  private final RunningLease lease;
  private final boolean isCounted;
  private final Keyspace keyspace;
  private final String description;
  private final int permits;

  private final Bytes counter;

  private final Bytes prefix;
  private final boolean isEntrance;

  /** Whether a {@link SequencedTicket} has found that it cannot wait in this queue. */
  private volatile boolean needsAppending;

  /**
   * The first ticket that is appended to an empty queue has position 1. Sequenced tickets start
   * above it, even if the client's clock reads zero.
   */
  private volatile long minPosition = 2;

  TicketQueue(RunningLease lease, String kind, String name, int permits) {
    int length = utf8(name).length();
    if (length < 1 || length > MAX_NAME_BYTES || name.contains("{") || name.contains("}")) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s name: \"%s\" (expected: 1 to %s bytes, without braces)"
              .formatted(kind, name, MAX_NAME_BYTES));
    }
    if (permits < 1 || permits > MAX_PERMITS) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s %s: %s permits (expected: 1 to %s)".formatted(kind, name, permits, MAX_PERMITS));
    }
    this.lease = lease;
    this.isCounted = kind.equals("election");
    this.keyspace = lease.kv().keyspace(RunningLease.KEYSPACE);
    this.description = kind + " " + name;
    this.permits = permits;
    this.counter = utf8(kind + ":{" + name + "}");
    this.prefix = counter.concat(utf8("/"));
    this.isEntrance = false;
  }

  private TicketQueue(TicketQueue entered) {
    this.lease = entered.lease;
    this.isCounted = false;
    this.keyspace = entered.keyspace;
    this.description = entered.description;
    this.permits = 1;
    this.counter = entered.counter.concat(utf8(":entrance"));
    this.prefix = counter.concat(utf8("/"));
    this.isEntrance = true;
  }

  /**
   * Returns a second lock, under which callers take turns to append a ticket so that none starves.
   * Mutual exclusion does not depend on it, because each append is a compare-and-set.
   */
  TicketQueue entrance() {
    return new TicketQueue(this);
  }

  boolean isEntrance() {
    return isEntrance;
  }

  void requireAppending() {
    needsAppending = true;
  }

  /** Returns the lowest position for a new {@link SequencedTicket}. */
  long minPosition() {
    return minPosition;
  }

  void setMinPosition(long position) {
    minPosition = position;
  }

  String description() {
    return description;
  }

  /** Returns the range of all tickets, including those at the {@link #entrance}. */
  KeyRange extent() {
    return new KeyRange(prefix, counter.afterPrefix());
  }

  /** Returns a check that the {@link #extent} has no tickets. */
  Check isEmpty() {
    return new Check.RangeUnchanged(RunningLease.KEYSPACE, extent(), 0, 0);
  }

  /** Returns a request for the next fencing token. */
  Request newToken(long leaseId) {
    return new Request.Update(
        RunningLease.KEYSPACE, counter, new Edit.Lease(Edit.Lease.Action.TOKEN, leaseId, 0));
  }

  /** Returns a scan that reads the first ticket in the queue. */
  Scan first() {
    return Scan.prefix(prefix).limit(1);
  }

  Keyspace keyspace() {
    return keyspace;
  }

  RunningLease lease() {
    return lease;
  }

  int permits() {
    return permits;
  }

  Bytes prefix() {
    return prefix;
  }

  /** Returns the key of the counter that holds the most recently issued ticket number. */
  Bytes counter() {
    return counter;
  }

  /** Returns whether tickets must be numbered. Elections derive the leader's token from its key. */
  boolean isCounted() {
    return isCounted;
  }

  /** Returns the key of the ticket with the given number. */
  Bytes key(long number) {
    return prefix.concat(utf8(String.format(Locale.ROOT, "%016d", number)));
  }

  /** Returns the key of a ticket that has a position instead of a number. */
  Bytes key(long position, char separator, Ticket ticket) {
    return prefix.concat(
        utf8(
            String.format(
                Locale.ROOT, "%c%016d%c%s", POSITIONED, position, separator, ticket.id())));
  }

  boolean hasPosition(Bytes key) {
    return key.byteAt(prefix.length()) == POSITIONED;
  }

  long position(Bytes key) {
    return Long.parseLong(suffix(key).substring(1, 1 + DIGITS));
  }

  /** Returns the number in the key of a numbered ticket. */
  long number(Bytes key) {
    return Long.parseLong(suffix(key));
  }

  String suffix(Bytes key) {
    return key.slice(prefix.length(), key.length()).toUtf8();
  }

  /** Returns the keys and versions of the last {@code limit} tickets in a range, newest first. */
  List<Entry> readLast(KeyRange range, int limit, WaitDeadline deadline) {
    return read(Scan.range(range).reversed().limit(limit).keysOnly(), deadline);
  }

  /** Implements {@link OwnedTicket#readAhead} for a ticket whose place is its key. */
  List<Entry> readUpTo(Bytes key, WaitDeadline deadline) {
    KeyRange range = KeyRange.of(prefix, KeyRange.after(key));
    List<Entry> found = readLast(range, permits + 1, deadline);
    return found.isEmpty() || found.get(0).key().equals(key) ? found : List.of();
  }

  List<Entry> read(Scan scan, WaitDeadline deadline) {
    List<Entry> entries = new ArrayList<>();
    for (Scan next = scan; next != null; ) {
      Page page = deadline.limit(keyspace).scan(next);
      entries.addAll(page.entries());
      next = page.next();
    }
    return entries;
  }

  /** Acquires a permit if one is free, waiting only for the store and up to {@code timeout}. */
  Optional<Hold> tryAcquire(Duration timeout) {
    WaitDeadline deadline = lease.newDeadline(Duration.ZERO, timeout);
    lease.checkValid();
    OwnedTicket handle = enqueue("", false, deadline);
    return handle != null && awaitPermit(handle, false, deadline)
        ? Optional.of(open(handle))
        : Optional.empty();
  }

  /** Acquires a permit, waiting up to {@code timeout}. */
  Hold acquire(String text, Duration timeout) {
    WaitDeadline deadline =
        timeout.compareTo(Duration.ZERO) > 0
            ? lease.newDeadline(timeout, WaitDeadline.GRACE)
            : lease.newDeadline(Duration.ZERO, keyspace.timeout());
    return open(awaitTurn(text, deadline));
  }

  /** Joins the queue, and returns the ticket once it is a holder. */
  OwnedTicket awaitTurn(String text, WaitDeadline deadline) {
    while (true) {
      lease.checkValid();
      OwnedTicket handle =
          deadline.retry(description, () -> Objects.requireNonNull(enqueue(text, true, deadline)));
      if (awaitPermit(handle, true, deadline)) {
        return handle;
      }
    }
  }

  private Hold open(OwnedTicket handle) {
    try {
      if (permits == 1) { // a lease may hold several permits of a semaphore
        lease.holdOpened(handle, description);
      }
      return new TicketHold(lease, handle, keyspace.timeout());
    } catch (RuntimeException | Error e) {
      leave(handle);
      throw e;
    }
  }

  private static void leave(OwnedTicket handle) {
    RunningLease.undo(() -> handle.release(Cleanups.BRIEF_WAIT));
  }

  private @Nullable OwnedTicket enqueue(String text, boolean waits, WaitDeadline deadline) {
    Ticket ticket =
        new Ticket(false, "%016x".formatted(lease.platform().random().nextLong()), text);
    StoreLeases store = lease.store();
    if (waits && !isCounted && !needsAppending && (isEntrance || !store.queuesSpanShards())) {
      try (var turn = lease.joins().enter(new Id(prefix, permits))) {
        while (!turn.ready().isDone()) {
          deadline.await(description, turn.ready(), null);
        }
        return SequencedTicket.enqueue(this, store, ticket, deadline);
      }
    }
    OwnedTicket appended = AppendedTicket.enqueue(this, store, ticket, waits, deadline);
    if (appended != null && appended.isHeld() && !needsAppending) {
      // A permit was free at once. In an empty queue a SequencedTicket needs fewer requests,
      // even across shards, so the next wait tries one again.
      store.setQueuesSpanShards(false);
    }
    return appended;
  }

  /** Waits until the ticket is a holder. Returns false if it has left the queue instead. */
  private boolean awaitPermit(OwnedTicket handle, boolean waits, WaitDeadline deadline) {
    try {
      if (waits && !handle.isHeld()) {
        handle.awaitOwnTickets(deadline);
      }
      while (!handle.isHeld()) {
        lease.checkValid();
        RemovalWatch.Wait wait = handle.shard.removals().prepare(handle);
        List<Entry> ahead = deadline.retry(description, () -> handle.readAhead(deadline));
        if (ahead.isEmpty() || !handle.isTracked() || (!waits && ahead.size() > permits)) {
          leave(handle);
          return false;
        }
        int ticketsAhead = ahead.size() - 1;
        if (ticketsAhead < permits) {
          deadline.retry(description, () -> confirm(handle, ahead, deadline));
        } else {
          // This ticket cannot get a permit until one of the nearest tickets ahead is gone.
          // Watching only those keeps a release from waking the whole queue.
          List<Entry> nearest = ahead.subList(1, permits + 1);
          deadline.retry(description, () -> wait.forAnyOf(nearest, deadline));
        }
      }
      lease.checkValid();
      return true;
    } catch (RuntimeException | Error e) {
      if (e instanceof KvException failure && failure.code() == ErrorCode.CLOSED) {
        handle.wakeOwnTickets();
      }
      leave(handle);
      throw e;
    }
  }

  private static boolean confirm(OwnedTicket handle, List<Entry> ahead, WaitDeadline deadline) {
    handle.confirm(ahead, deadline);
    return handle.isHeld();
  }

  private record TicketHold(RunningLease lease, OwnedTicket handle, Duration timeout)
      implements Hold {
    @Override
    public long token() {
      return handle.token();
    }

    @Override
    public boolean isValid() {
      return handle.isTracked() && lease.isValid();
    }

    @Override
    public void close() {
      lease.holdClosed(handle);
      handle.release(timeout);
    }
  }
}
