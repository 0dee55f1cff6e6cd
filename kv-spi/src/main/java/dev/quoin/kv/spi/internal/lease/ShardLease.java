package dev.quoin.kv.spi.internal.lease;

import dev.quoin.kv.Bytes;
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
final class ShardLease extends Renewable {
  /** The number of values that close deletes explicitly, so that watches see them at once. */
  private static final int MAX_REMEMBERED_VALUES = 32;

  /** Identifies a lease record. The store assigns {@code number} when an entry is attached. */
  record RecordId(String keyspace, long id, long number) {}

  private final RunningLease lease;
  private final StoreLeases store;
  private final RecordId recordId;

  /** An arbitrary key in the shard, used to route renewals to it. */
  private final Bytes route;

  private final Set<Bytes> values = ConcurrentHashMap.newKeySet();
  private final Set<OwnedTicket> tickets = ConcurrentHashMap.newKeySet();
  private volatile String lossReason;

  ShardLease(
      RunningLease lease, StoreLeases store, RecordId recordId, Bytes route, long sentNanos) {
    super(lease.time(), sentNanos);
    this.lease = lease;
    this.store = store;
    this.recordId = recordId;
    this.route = route;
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

  Set<OwnedTicket> tickets() {
    return tickets;
  }

  @Override
  boolean isEssential() {
    return !values.isEmpty() || isHeld();
  }

  @Override
  boolean isHeld() {
    return tickets.stream().anyMatch(OwnedTicket::isHeld);
  }

  @Override
  CompletableFuture<RenewalResult> renew(Duration timeout) {
    return store
        .editAsync(
            recordId.keyspace(),
            route,
            new Edit.Lease(Action.RENEW, recordId.id(), store.millis()),
            timeout)
        .thenCompose(
            number ->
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
    List<OwnedTicket> expected = List.copyOf(tickets);
    if (expected.isEmpty()) {
      return CompletableFuture.completedFuture(RenewalResult.RENEWED);
    }
    return lease
        .kv()
        .keyspace(recordId.keyspace())
        .withTimeout(timeout)
        .async()
        .getAll(expected.stream().map(OwnedTicket::key).toList())
        .thenApply(
            present -> {
              for (OwnedTicket ticket : expected) {
                if (!present.containsKey(ticket.key()) && ticket.untrack() && ticket.isHeld()) {
                  lossReason = "another client deleted " + ticket.key();
                  return RenewalResult.LOST;
                }
              }
              return RenewalResult.RENEWED;
            });
  }

  @Override
  String lossReason() {
    return lossReason;
  }

  @Override
  void remove() {
    try (Closers steps = new Closers()) {
      // Closers runs in reverse order, so this step, a zero-length renewal, ends the lease last.
      steps.add(() -> edit(route, Action.RENEW));
      values.forEach(key -> steps.add(() -> edit(key, Action.RELEASE)));
      tickets.forEach(ticket -> steps.add(ticket::release));
    }
  }

  /** Sends an edit that releases an entry or ends the lease, unless the lease has expired. */
  void edit(Bytes key, Action action) {
    long left = leftNanos(lease.nanos());
    if (left > 0) {
      store.edit(
          recordId.keyspace(),
          key,
          new Edit.Lease(action, recordId.id(), 0),
          Duration.ofNanos(left));
    }
  }
}
