package dev.quoin.kv.spi.lease;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The holders of a lock, semaphore or election and those that wait for it: one ticket each, in the
 * order of their arrival. The first few hold it.
 *
 * <pre>
 * lock:{billing}/+0000000000000001-3f2a9c0011223344    holds 3f2a9c0011223344
 * lock:{billing}/+0000000000000002-77ab01d4c5e6f708    waits 77ab01d4c5e6f708
 * </pre>
 *
 * <p>A waiter must write that it is its turn, in one transaction with a check of the tickets before
 * it. The order of the store's writes is therefore the order of the holders, whatever the clocks of
 * the nodes say. The braces keep a queue in one shard if the keyspace's route is {@code tag}.
 */
final class TicketQueue {
  private static final int MAX_PLACES = 1_000;
  private static final int MAX_NAME_BYTES = 200;

  private final RunningLease lease;
  private final boolean isCounted;
  private final Keyspace keyspace;
  private final String what;
  private final int places;

  private final Bytes counter;

  private final Bytes prefix;

  /**
   * Makes one.
   *
   * @param places how many hold it at once
   */
  TicketQueue(RunningLease lease, String kind, String name, int places) {
    int length = utf8(name).length();
    if (length < 1 || length > MAX_NAME_BYTES || name.contains("{") || name.contains("}")) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s: \"%s\" (expected: 1 to %s bytes, without braces)"
              .formatted(kind, name, MAX_NAME_BYTES));
    }
    if (places < 1 || places > MAX_PLACES) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s %s: %s permits (expected: 1 to %s)".formatted(kind, name, places, MAX_PLACES));
    }
    this.lease = lease;
    this.isCounted = kind.equals("election");
    this.keyspace = lease.kv().keyspace(Leases.KEYSPACE);
    this.what = kind + " " + name;
    this.places = places;
    this.counter = utf8(kind + ":{" + name + "}");
    this.prefix = counter.concat(utf8("/"));
  }

  /** Returns a scan that reads the first of the queue. */
  Scan first() {
    return Scan.prefix(prefix).limit(1);
  }

  Keyspace keyspace() {
    return keyspace;
  }

  RunningLease lease() {
    return lease;
  }

  int places() {
    return places;
  }

  Bytes prefix() {
    return prefix;
  }

  /** Returns the key that holds the last number given, if tickets are counted. */
  Bytes counter() {
    return counter;
  }

  /** Returns whether tickets are always counted: observers read a leader's token from its key. */
  boolean isCounted() {
    return isCounted;
  }

  /** Returns the key of a counted ticket. */
  Bytes key(long number) {
    return prefix.concat(utf8(String.format(Locale.ROOT, "%016d", number)));
  }

  /** Returns the number of a counted ticket. */
  long number(Bytes key) {
    return Long.parseLong(suffix(key));
  }

  String suffix(Bytes key) {
    return key.slice(prefix.length(), key.length()).toUtf8();
  }

  /** Returns the keys and versions of the last tickets in a range, the last one first. */
  List<Entry> read(KeyRange range, int limit) {
    List<Entry> entries = new ArrayList<>();
    new ScanIterator(keyspace, Scan.range(range).reversed().limit(limit).keysOnly())
        .forEachRemaining(entries::add);
    return entries;
  }

  /** Takes a place if one is free. */
  Optional<Hold> tryTake(String text) {
    lease.checkValid();
    Claim claim = draw(text, false);
    return claim == null
        ? Optional.empty()
        : Optional.ofNullable(hold(claim, lease.waiting(Duration.ZERO)));
  }

  /** Waits for a place. */
  Hold take(String text, Duration timeout) {
    Waiting waiting = lease.waiting(timeout);
    while (true) {
      lease.checkValid();
      Hold hold =
          hold(waiting.insist(what, () -> Objects.requireNonNull(draw(text, true))), waiting);
      if (hold != null) {
        return hold;
      }
    }
  }

  private @Nullable Claim draw(String text, boolean waits) {
    Ticket ticket =
        new Ticket(false, "%016x".formatted(lease.platform().random().nextLong()), text);
    StoreLeases store = lease.store();
    if (store != null) {
      try {
        return OwnedTicket.draw(this, store, ticket, waits);
      } catch (KvException e) {
        if (e.code() != ErrorCode.UNSUPPORTED) {
          throw e;
        }
      }
    }
    return CountedTicket.draw(this, ticket, waits);
  }

  /** Waits for a ticket's turn; returns null if it has left the queue. */
  private @Nullable Hold hold(Claim claim, Waiting waiting) {
    KeyRange upToOwn = KeyRange.of(prefix, KeyRange.after(claim.key()));
    try {
      for (int looks = 0; !claim.isHeld(); looks++) {
        lease.checkValid();
        List<Entry> ahead =
            waiting.insist(what, () -> read(upToOwn, places + Waiting.MAX_BEFORE + 1));
        if (ahead.isEmpty() || !ahead.get(0).key().equals(claim.key()) || !claim.isKept()) {
          claim.release();
          return null;
        }
        int before = ahead.size() - 1;
        if (before < places) {
          waiting.insist(what, () -> confirm(claim, ahead));
        } else if (claim instanceof OwnedTicket) {
          waiting.insist(what, () -> awaitRemoval(claim, ahead.get(places).key(), waiting));
        } else {
          waiting.pause(what, looks, before - places);
        }
      }
      lease.checkValid();
      return new TicketHold(lease, claim);
    } catch (RuntimeException e) {
      try {
        claim.release();
      } catch (KvException further) {
        e.addSuppressed(further);
      }
      throw e;
    }
  }

  private static boolean confirm(Claim claim, List<Entry> ahead) {
    claim.confirm(ahead);
    return claim.isHeld();
  }

  /**
   * Waits until one of the {@code places} tickets just before a claim is gone: it cannot be the
   * claim's turn before that. Each release thus wakes few waiters.
   *
   * @param farthest the first of those tickets
   * @return whether a removal was seen, as opposed to another reason to look again
   */
  private boolean awaitRemoval(Claim claim, Bytes farthest, Waiting waiting) {
    Duration left = waiting.left(what);
    KeyRange range = places == 1 ? KeyRange.single(farthest) : KeyRange.of(farthest, claim.key());
    try (Watch watch = keyspace.watch(range)) {
      lease.waitsOn(claim, watch);
      if (read(range, places).size() < places) {
        return true;
      }
      for (; claim.isKept() && !lease.hasEnded(); left = waiting.left(what)) {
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
}
