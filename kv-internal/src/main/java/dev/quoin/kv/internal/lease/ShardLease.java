package dev.quoin.kv.internal.lease;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.InsertionOrderedSet;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Edit.Lease.Action;
import dev.quoin.kv.spi.runtime.Closers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The server-side record of a lease in one keyspace and shard. A single write renews the record and
 * all entries that it owns. Thread-safe.
 */
final class ShardLease {
  enum RenewalResult {
    RENEWED,
    /** The record no longer exists, but the lease remains valid. */
    GONE,
    /** The record no longer exists, and the lease is lost as a result. */
    LOST
  }

  /** The number of values that close deletes explicitly, so that watches see them at once. */
  private static final int MAX_REMEMBERED_VALUES = 32;

  /** The store counts a lease from the start of the current millisecond. */
  private static final long ROUNDING_NANOS = 999_999;

  /** Identifies a lease record. The store assigns {@code number} when an entry is attached. */
  record RecordId(String keyspace, long id, long number) {}

  private final RunningLease lease;
  private final StoreLeases store;
  private final RecordId recordId;
  private final Duration timeout;
  private final long timeNanos;

  /** An arbitrary key in the shard, used to route renewals to it. */
  private final Bytes route;

  private final Set<Bytes> values = ConcurrentHashMap.newKeySet();
  private final Set<OwnedTicket> tickets = new InsertionOrderedSet<>();

  /** Those of the tickets that are holders, since every check of the lease asks for them. */
  private final Set<OwnedTicket> holders = ConcurrentHashMap.newKeySet();

  private final LocalQueues localQueues = new LocalQueues();
  private final RemovalWatch removals;
  private volatile String lossReason;

  /** When a renewal last succeeded only after the lease time had run out. */
  private volatile long revivedNanos;

  /** The length from which a queue's prefix is known to determine the route of its keys. */
  private volatile int routedPrefixBytes = Integer.MAX_VALUE;

  /** Until when the record is certain not to expire. Guarded by this. */
  private long endNanos;

  /** {@code sentNanos} is when the first write was sent, before the store began to count. */
  ShardLease(
      RunningLease lease,
      StoreLeases store,
      RecordId recordId,
      Bytes route,
      Duration timeout,
      long sentNanos) {
    this.timeNanos = lease.time().toNanos() - ROUNDING_NANOS;
    this.endNanos = sentNanos + timeNanos;
    this.timeout = timeout;
    this.lease = lease;
    this.store = store;
    this.recordId = recordId;
    this.route = route;
    this.revivedNanos = sentNanos;
    this.removals = new RemovalWatch(lease);
    this.lossReason = "it expired in keyspace " + recordId.keyspace();
  }

  RecordId recordId() {
    return recordId;
  }

  void addValue(Bytes key) {
    if (values.size() < MAX_REMEMBERED_VALUES) {
      values.add(key);
    }
  }

  RemovalWatch removals() {
    return removals;
  }

  LocalQueues localQueues() {
    return localQueues;
  }

  synchronized void track(OwnedTicket ticket) {
    tickets.add(ticket);
    countIfHeld(ticket);
  }

  synchronized void countIfHeld(OwnedTicket ticket) {
    if (ticket.isHeld() && isTracked(ticket)) {
      holders.add(ticket);
    }
  }

  boolean isTracked(OwnedTicket ticket) {
    return tickets.contains(ticket);
  }

  /** Returns false if the ticket was not tracked. */
  synchronized boolean untrack(OwnedTicket ticket) {
    holders.remove(ticket);
    return tickets.remove(ticket);
  }

  /**
   * Returns whether all tickets with a prefix have the same route, and so stay in one shard.
   *
   * <p>Every kind of store rejects a batch whose keys have different routes, so this method probes
   * with a batch that deletes two absent keys. The result is cached with this record, which
   * disappears if the keyspace is dropped and created again with another route rule.
   */
  boolean hasOneRoute(Bytes prefix, WaitDeadline deadline) {
    if (prefix.length() < routedPrefixBytes) {
      Batch absentKeys =
          Batch.builder().delete(prefix).delete(prefix.concat(Bytes.utf8("?"))).build();
      try {
        keyspace(deadline).batch(absentKeys);
      } catch (KvException e) {
        if (e.code() == ErrorCode.CROSS_SHARD) {
          return false;
        }
        throw e;
      }
      routedPrefixBytes = prefix.length();
    }
    return true;
  }

  private Keyspace keyspace(WaitDeadline deadline) {
    return deadline.limit(lease.kv().keyspace(recordId.keyspace()));
  }

  /**
   * Renews the record now if less than half of its time is left. Renewals may have failed while a
   * ticket waited, and it would otherwise lose the lock just after acquiring it.
   */
  void renewIfOverdue(WaitDeadline deadline) {
    long sent = lease.nanos();
    if (leftNanos(sent) < lease.time().toNanos() / 2) {
      Edit.Lease renewal = new Edit.Lease(Action.RENEW, recordId.id(), store.millis());
      long number = store.edit(recordId.keyspace(), route, renewal, keyspace(deadline).timeout());
      if (number == recordId.number()) {
        lease.renewed(this, sent);
      } else {
        // The record has expired, so its waiters must join again. Holders stay tracked, so that the
        // next periodic renewal finds them and reports the lease as lost.
        tickets.stream().filter(ticket -> !ticket.isHeld()).forEach(OwnedTicket::untrack);
      }
    }
  }

  /** Returns how long the record is certain not to expire; negative once that time is over. */
  synchronized long leftNanos(long now) {
    return endNanos - now;
  }

  /** Records a successful renewal that was sent at {@code sentNanos}. */
  synchronized void markRenewed(long sentNanos) {
    long now = lease.nanos();
    if (leftNanos(now) <= 0) {
      revivedNanos = now;
    }
    endNanos = Math.max(endNanos - sentNanos, timeNanos) + sentNanos;
  }

  /**
   * Returns whether, since {@code nanos}, a renewal has succeeded only after the lease time had run
   * out. Other clients may have seen the entries as expired in between.
   */
  boolean wasRevivedAfter(long nanos) {
    return revivedNanos - nanos > 0;
  }

  /** Returns whether the lease becomes invalid if this record expires. */
  boolean isEssential() {
    return !values.isEmpty() || isHeld();
  }

  /** Returns whether this record backs a held lock, permit or leadership. */
  boolean isHeld() {
    return !holders.isEmpty();
  }

  /** Renews the record. The future fails if the outcome is unknown. */
  CompletableFuture<RenewalResult> renew(Duration timeout) {
    return store
        .editAsync(
            recordId.keyspace(),
            route,
            new Edit.Lease(Action.RENEW, recordId.id(), store.millis()),
            timeout)
        .thenCompose(number ->
            number == recordId.number()
                ? checkTickets(timeout)
                : CompletableFuture.completedFuture(expired()));
  }

  private RenewalResult expired() {
    store.retire(recordId.id());
    RenewalResult found = isEssential() ? RenewalResult.LOST : RenewalResult.GONE;
    List.copyOf(tickets).forEach(OwnedTicket::untrack);
    return found;
  }

  /** Checks that the tickets still exist: an operator may break a lock by deleting its ticket. */
  private CompletableFuture<RenewalResult> checkTickets(Duration timeout) {
    // The others may be very many, and each is read when its turn comes.
    List<OwnedTicket> expected = tickets.stream().filter(each -> !each.waitsInMemory()).toList();
    if (expected.isEmpty()) {
      return CompletableFuture.completedFuture(RenewalResult.RENEWED);
    }
    return store
        .getAllAsync(recordId.keyspace(), expected.stream().map(OwnedTicket::key).toList(), timeout)
        .thenApply(present -> {
          for (OwnedTicket ticket : expected) {
            if (!present.containsKey(ticket.key()) && ticket.untrack() && ticket.isHeld()) {
              lossReason = "another client deleted " + ticket.key();
              return RenewalResult.LOST;
            }
          }
          return RenewalResult.RENEWED;
        });
  }

  /** Returns why the lease was lost, after a renewal has returned {@code LOST}. */
  String lossReason() {
    return lossReason;
  }

  /** Returns the timeout of the calls to this record's keyspace. */
  Duration timeout() {
    return timeout;
  }

  /**
   * Deletes the record from the store. Blocks until at most {@code wait} after {@code beganNanos},
   * and continues in the background if it fails.
   */
  void remove(long beganNanos, Duration wait) {
    try (Closers steps = new Closers()) {
      // Closers runs in reverse order, so this step, a zero-length renewal, ends the lease last.
      steps.add(() -> cleanUp(route, Action.RENEW, beganNanos, wait));
      // Explicit deletes only notify watches sooner, so they leave half the time for that step.
      long halfNanos = beganNanos + Arguments.nanos(wait) / 2;
      values.forEach(key -> steps.add(() -> deleteBefore(halfNanos, key)));
      for (OwnedTicket ticket : tickets) {
        if (ticket.untrack()) {
          steps.add(() -> deleteBefore(halfNanos, ticket.key()));
        }
      }
    }
  }

  private void deleteBefore(long untilNanos, Bytes key) {
    long now = lease.nanos();
    long left = Math.min(untilNanos - now, leftNanos(now));
    if (left > 0) {
      Edit.Lease release = new Edit.Lease(Action.RELEASE, recordId.id(), 0);
      try {
        RunningLease.uninterrupted(
            () -> store.remove(recordId.keyspace(), key, release, Duration.ofNanos(left)));
      } catch (KvException e) {
        // After a timeout, the end of the lease removes the entry or reports the failure.
        if (!e.code().isRetryable()) {
          throw e;
        }
      }
    }
  }

  /** Releases an entry or ends the lease, within the same time as {@link #remove}. */
  void cleanUp(Bytes key, Action action, long beganNanos, Duration wait) {
    long now = lease.nanos();
    // Positive unless the record may have expired, so that a caller without time left gets a
    // failure.
    long left = Math.min(Math.max(1, Arguments.nanos(wait) - (now - beganNanos)), leftNanos(now));
    store.cleanUp(
        recordId.keyspace(),
        key,
        new Edit.Lease(action, recordId.id(), 0),
        Duration.ofNanos(left),
        result -> true);
  }
}
