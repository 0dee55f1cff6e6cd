package dev.quoin.kv.spi.lease;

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
 * The record that one shard keeps of a lease for one keyspace. One write renews it, and with it all
 * entries that it owns. Thread-safe.
 */
final class ShardLease extends Renewable {
  /** So many values are deleted one by one on close, which watches see at once. */
  private static final int MAX_REMEMBERED_VALUES = 32;

  /**
   * Identifies a record.
   *
   * @param number what the store answered to attaching an entry
   */
  record Place(String keyspace, long id, long number) {}

  private final RunningLease lease;
  private final StoreLeases store;
  private final Place place;

  /** Any key of the shard, by which renewals are routed. */
  private final Bytes route;

  private final Set<Bytes> values = ConcurrentHashMap.newKeySet();
  private final Set<OwnedTicket> tickets = ConcurrentHashMap.newKeySet();
  private volatile String loss;

  ShardLease(RunningLease lease, StoreLeases store, Place place, Bytes route, long sentNanos) {
    super(lease.time(), sentNanos);
    this.lease = lease;
    this.store = store;
    this.place = place;
    this.route = route;
    this.loss = "it has expired in keyspace " + place.keyspace();
  }

  Place place() {
    return place;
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
  CompletableFuture<Found> renew(Duration timeout) {
    return store
        .editAsync(
            place.keyspace(),
            route,
            new Edit.Lease(Action.RENEW, place.id(), store.millis()),
            timeout)
        .thenCompose(
            number ->
                number == place.number()
                    ? checkTickets(timeout)
                    : CompletableFuture.completedFuture(expired()));
  }

  private Found expired() {
    store.retire(place.id());
    Found found = isEssential() ? Found.LOST : Found.GONE;
    List.copyOf(tickets).forEach(OwnedTicket::forget);
    return found;
  }

  /** An operator may take a lock from its holder by deleting the ticket. */
  private CompletableFuture<Found> checkTickets(Duration timeout) {
    List<OwnedTicket> asked = List.copyOf(tickets);
    if (asked.isEmpty()) {
      return CompletableFuture.completedFuture(Found.RENEWED);
    }
    return lease
        .kv()
        .keyspace(place.keyspace())
        .withTimeout(timeout)
        .async()
        .getAll(asked.stream().map(OwnedTicket::key).toList())
        .thenApply(
            present -> {
              for (OwnedTicket ticket : asked) {
                if (!present.containsKey(ticket.key()) && ticket.forget() && ticket.isHeld()) {
                  loss = "somebody has removed " + ticket.key();
                  return Found.LOST;
                }
              }
              return Found.RENEWED;
            });
  }

  @Override
  String loss() {
    return loss;
  }

  @Override
  void remove() {
    try (Closers steps = new Closers()) {
      // Run in reverse order: the lease ends last.
      steps.add(() -> edit(route, Action.RENEW));
      values.forEach(key -> steps.add(() -> edit(key, Action.RELEASE)));
      tickets.forEach(ticket -> steps.add(ticket::release));
    }
  }

  /** Makes an edit that ends something, unless the store has done so by now. */
  void edit(Bytes key, Action action) {
    long left = leftNanos(lease.nanos());
    if (left > 0) {
      store.edit(
          place.keyspace(), key, new Edit.Lease(action, place.id(), 0), Duration.ofNanos(left));
    }
  }
}
