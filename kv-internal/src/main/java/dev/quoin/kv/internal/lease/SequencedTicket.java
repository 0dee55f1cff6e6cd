package dev.quoin.kv.internal.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Check;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A ticket whose place is decided by the store's order of writes. One write joins the queue and
 * draws the fencing token, whatever other clients do. The entry is never rewritten, so its version
 * is its place, and a linearizable read shows when the tickets with lower versions are gone.
 *
 * <p>The queue may also have other kinds of ticket, which wait for all lower keys. The two orders
 * can deadlock: if such a ticket has the key 200, and this one joins later with the key 150, each
 * waits for the other. This ticket detects that, leaves, and joins again with a key above 200.
 *
 * <p>It also joins again if its lease was renewed only after it may have expired. A store may have
 * hidden this ticket from a later waiter, which now holds the lock, and still have accepted the
 * renewal.
 *
 * <p>The key starts with the client's time, so the order of the keys usually matches that of the
 * versions. That makes joining again rare, and keeps neighbors in a small range for reads and
 * watches. A wrong clock only costs requests.
 */
final class SequencedTicket extends OwnedTicket {
  /** Leaves room for the tickets that are appended within a millisecond. */
  private static final long POSITIONS_PER_MILLI = 1_000;

  /** Keeps a position within its digits. */
  private static final long MAX_MILLIS = 9_000_000_000_000L;

  private static final char SEPARATOR = '.';

  /** The index of the check that the queue has no counter. */
  private static final int COUNTER_CHECK = 0;

  /**
   * How long the ticket that is next after those of its own lease waits for them in memory. It then
   * watches the store, which also reports a broken lock or a closed client.
   */
  private static final Duration LOCAL_WAIT = Duration.ofMillis(100);

  private final boolean hasCounter;
  private final long sentNanos;

  /** Contains this ticket and all that are ahead of it. Only the waiting thread uses it. */
  private KeyRange span;

  private final LocalQueues.Place place;

  private SequencedTicket(TicketQueue queue, Bytes key, StoreLeases.Attached attached) {
    super(queue, attached.shard(), key, attached.firstNumber());
    this.hasCounter = attached.done().failedCheck() == COUNTER_CHECK;
    this.span = queue.extent();
    this.sentNanos = attached.sentNanos();
    this.place = shard.localQueues().add(queue, key, token());
    if (hasCounter || queue.isEntrance()) {
      place.wake(); // it does not wait in the order of the versions
    }
  }

  /** Joins a queue, directly as a holder if it is empty. */
  static OwnedTicket enqueue(
      TicketQueue queue, StoreLeases store, Ticket ticket, WaitDeadline deadline) {
    long millis = Math.floorMod(queue.lease().platform().clock().wallMillis(), MAX_MILLIS);
    long position = Math.max(millis * POSITIONS_PER_MILLI, queue.minPosition());
    Bytes key = queue.key(position, SEPARATOR, ticket);
    List<Check> isUnused =
        List.of(new Check.Unchanged(RunningLease.KEYSPACE, queue.counter(), null), queue.isEmpty());
    OwnedTicket enqueued = null;
    while (enqueued == null) {
      queue.lease().checkValid();
      long id = store.id();
      StoreLeases.Attachment write =
          new StoreLeases.Attachment(
              id,
              key,
              isUnused,
              List.of(queue.newToken(id)),
              ticket.holding().value(),
              ticket.queuedValue());
      enqueued =
          write(queue, store, write, true, deadline, done -> new SequencedTicket(queue, key, done));
    }
    return enqueued;
  }

  @Override
  void awaitOwnTickets(WaitDeadline deadline) {
    if (place.front.isDone()) {
      return;
    }
    RunningLease lease = queue.lease();
    lease.waitsOn(this, place::wake);
    try {
      while (isTracked() && !lease.hasEnded() && !place.next.isDone()) {
        deadline.await(queue.description(), place.next, null);
      }
      if (isTracked() && !lease.hasEnded() && !place.front.isDone()) {
        deadline.await(queue.description(), place.front, LOCAL_WAIT);
      }
    } finally {
      lease.wake(this);
    }
  }

  @Override
  boolean waitsInMemory() {
    return !place.next.isDone();
  }

  @Override
  void makeWay() {
    place.leave();
  }

  @Override
  void wakeOwnTickets() {
    place.wakeAll();
  }

  @Override
  List<Entry> readAhead(WaitDeadline deadline) {
    if (hasCounter) {
      return leaveToAppend();
    } else if (shard.wasRevivedAfter(sentNanos)) {
      return List.of();
    }
    long arrivals = place.arrivals();
    List<Bytes> known = place.keysToCheck();
    List<Entry> found =
        known == null ? queue.read(Scan.range(span), deadline) : check(known, deadline);
    Entry own = found.stream().filter(each -> each.key().equals(key())).findAny().orElse(null);
    if (own == null) {
      return List.of();
    }
    List<Entry> ahead = new ArrayList<>(found);
    ahead.remove(own);
    // The order matters only if there are more tickets than permits.
    if (ahead.size() >= queue.permits()) {
      if (!shard.hasOneRoute(queue.prefix(), deadline)) {
        Objects.requireNonNull(queue.lease().store()).setQueuesSpanShards(true);
        place.wakeAll();
        // The queue spans shards, whose versions are not comparable, so the caller must join again
        // with an AppendedTicket. An entrance cannot, because appending is what it guards. It is
        // ordered by key instead. Clock skew may then admit two callers, which is safe because each
        // appends with a compare-and-set.
        return queue.isEntrance() ? queue.readUpTo(key(), deadline) : leaveToAppend();
      }
      if (known == null && span.equals(queue.extent())) {
        share(found, arrivals);
      }
      ahead.removeIf(each -> !precedes(each, own));
    }
    if (ahead.size() >= queue.permits()) {
      Bytes last = ahead.getLast().key();
      span = KeyRange.of(queue.prefix(), KeyRange.after(isAbove(last) ? last : key()));
      if (ahead.stream().anyMatch(each -> isAbove(each.key()) && !isSequenced(each))) {
        return leaveToJoinAbove(found.getLast().key());
      }
    }
    ahead.sort(
        Comparator.comparing((Entry each) -> Ticket.isHolder(each.value()))
            .thenComparing(Entry::version, Comparator.reverseOrder()));
    ahead.add(0, own);
    return ahead;
  }

  /** Returns those of some tickets that still exist, in the order of their keys. */
  private List<Entry> check(List<Bytes> keys, WaitDeadline deadline) {
    Map<Bytes, Entry> found = deadline.limit(queue.keyspace()).getAll(keys);
    place.forget(keys.stream().filter(key -> !found.containsKey(key)).toList());
    return found.values().stream().sorted(Comparator.comparing(Entry::key)).toList();
  }

  /** Passes on what a read of the whole queue has found to the lease's other tickets in it. */
  private void share(List<Entry> all, long arrivals) {
    if (all.stream().anyMatch(each -> !isSequenced(each) && !Ticket.isHolder(each.value()))) {
      place.wakeAll();
    } else if (place.hasCompany()) {
      Comparator<Entry> order =
          Comparator.comparing((Entry each) -> !Ticket.isHolder(each.value()))
              .thenComparing(Entry::version);
      place.share(all.stream().sorted(order).map(Entry::key).toList(), arrivals);
    }
  }

  /**
   * Returns whether another ticket is ahead of this one. Other kinds of ticket get a new version
   * when they become holders, so a holder is ahead whatever its version.
   */
  private boolean precedes(Entry other, Entry own) {
    return other.version().compareTo(own.version()) < 0 || Ticket.isHolder(other.value());
  }

  private boolean isAbove(Bytes other) {
    return other.compareTo(key()) > 0;
  }

  private boolean isSequenced(Entry other) {
    return queue.suffix(other.key()).indexOf(SEPARATOR) >= 0;
  }

  private List<Entry> leaveToJoinAbove(Bytes last) {
    if (!queue.hasPosition(last)) {
      return leaveToAppend();
    }
    queue.setMinPosition(queue.position(last) + POSITIONS_PER_MILLI);
    return List.of();
  }

  private List<Entry> leaveToAppend() {
    queue.requireAppending();
    return List.of();
  }

  @Override
  void confirm(List<Entry> ahead, WaitDeadline deadline) {
    shard.renewIfOverdue(deadline);
    if (isTracked()
        && shard.leftNanos(queue.lease().nanos()) > 0
        && !shard.wasRevivedAfter(sentNanos)) {
      holdIfAlive();
    }
  }
}
