package dev.quoin.kv.spi.internal.lease;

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
import dev.quoin.kv.Watch;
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
 * lock:{billing}/+0000000000000001-3f2a9c0011223344    holds 3f2a9c0011223344
 * lock:{billing}/+0000000000000002-77ab01d4c5e6f708    waits 77ab01d4c5e6f708
 * </pre>
 *
 * <p>A waiter becomes a holder by rewriting its ticket in a transaction that also checks the
 * tickets before it. Holders are therefore ordered by the store's writes, independently of any
 * clock. The braces keep a queue in one shard if the keyspace uses the {@code tag} route rule.
 */
final class TicketQueue {
  private static final int MAX_PERMITS = 1_000;
  private static final int MAX_NAME_BYTES = 200;

  private final RunningLease lease;
  private final boolean isCounted;
  private final Keyspace keyspace;
  private final String description;
  private final int permits;

  private final Bytes counter;

  private final Bytes prefix;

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

  /** Returns the number in the key of a numbered ticket. */
  long number(Bytes key) {
    return Long.parseLong(suffix(key));
  }

  String suffix(Bytes key) {
    return key.slice(prefix.length(), key.length()).toUtf8();
  }

  /** Returns the keys and versions of the last {@code limit} tickets in a range, newest first. */
  List<Entry> read(KeyRange range, int limit, WaitDeadline deadline) {
    List<Entry> entries = new ArrayList<>();
    for (Scan next = Scan.range(range).reversed().limit(limit).keysOnly(); next != null; ) {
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
    Claim claim = enqueue("", false, deadline);
    return claim == null ? Optional.empty() : Optional.ofNullable(hold(claim, deadline));
  }

  /** Acquires a permit, waiting up to {@code timeout}. */
  Hold acquire(String text, Duration timeout) {
    WaitDeadline deadline =
        timeout.compareTo(Duration.ZERO) > 0
            ? lease.newDeadline(timeout, WaitDeadline.GRACE)
            : lease.newDeadline(Duration.ZERO, keyspace.timeout());
    while (true) {
      lease.checkValid();
      Hold hold =
          hold(
              deadline.retry(
                  description, () -> Objects.requireNonNull(enqueue(text, true, deadline))),
              deadline);
      if (hold != null) {
        return hold;
      }
    }
  }

  private @Nullable Claim enqueue(String text, boolean waits, WaitDeadline deadline) {
    Ticket ticket =
        new Ticket(false, "%016x".formatted(lease.platform().random().nextLong()), text);
    StoreLeases store = lease.store();
    if (store != null) {
      try {
        return OwnedTicket.enqueue(this, store, ticket, waits, deadline);
      } catch (KvException e) {
        if (!e.isUnsupportedOperation()) {
          throw e;
        }
      }
    }
    return CountedTicket.enqueue(this, ticket, waits, deadline);
  }

  /** Waits until the ticket is a holder. Returns null if the ticket disappears from the queue. */
  private @Nullable Hold hold(Claim claim, WaitDeadline deadline) {
    try {
      KeyRange upToOwn = KeyRange.of(prefix, KeyRange.after(claim.key()));
      for (int polls = 0; !claim.isHeld(); polls++) {
        lease.checkValid();
        List<Entry> ahead =
            deadline.retry(
                description,
                () -> read(upToOwn, permits + WaitDeadline.MAX_WAITERS_AHEAD + 1, deadline));
        if (ahead.isEmpty() || !ahead.get(0).key().equals(claim.key()) || !claim.isTracked()) {
          RunningLease.undo(() -> claim.release(Cleanups.BRIEF_WAIT));
          return null;
        }
        int ticketsAhead = ahead.size() - 1;
        if (ticketsAhead < permits) {
          deadline.retry(description, () -> confirm(claim, ahead, deadline));
        } else if (claim instanceof OwnedTicket) {
          deadline.retry(
              description, () -> awaitRemoval(claim, ahead.get(permits).key(), deadline));
        } else {
          deadline.pause(description, polls, ticketsAhead - permits);
        }
      }
      lease.checkValid();
      if (permits == 1) { // a lease may hold several permits of a semaphore
        lease.holdOpened(claim, description);
      }
      return new TicketHold(lease, claim, keyspace.timeout());
    } catch (RuntimeException | Error e) {
      RunningLease.undo(() -> claim.release(Cleanups.BRIEF_WAIT));
      throw e;
    }
  }

  private static boolean confirm(Claim claim, List<Entry> ahead, WaitDeadline deadline) {
    claim.confirm(ahead, deadline);
    return claim.isHeld();
  }

  /**
   * Waits until one of the {@code permits} tickets just before the claim is deleted, because the
   * claim cannot become a holder any earlier. This way, each release wakes only a few waiters.
   *
   * @param farthest the key of the first of those tickets
   * @return true if a ticket was deleted, or false if the wait ended for another reason
   */
  private boolean awaitRemoval(Claim claim, Bytes farthest, WaitDeadline deadline) {
    deadline.left(description);
    KeyRange range = permits == 1 ? KeyRange.single(farthest) : KeyRange.of(farthest, claim.key());
    try (Watch watch = deadline.limit(keyspace).watch(range)) {
      lease.waitsOn(claim, watch);
      if (read(range, permits, deadline).size() < permits) {
        return true;
      }
      while (claim.isTracked() && !lease.hasEnded()) {
        Duration left = deadline.left(description);
        if (watch.next(left).filter(change -> change.value().isEmpty()).isPresent()) {
          return true;
        }
      }
    } catch (KvException e) {
      if (e.code() != ErrorCode.HISTORY_GONE && e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    } finally {
      lease.wake(claim);
    }
    return false;
  }

  private record TicketHold(RunningLease lease, Claim claim, Duration timeout) implements Hold {
    @Override
    public long token() {
      return claim.token();
    }

    @Override
    public boolean isValid() {
      return claim.isTracked() && lease.isValid();
    }

    @Override
    public void close() {
      lease.holdClosed(claim);
      claim.release(timeout);
    }
  }
}
