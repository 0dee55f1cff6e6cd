package dev.quoin.kv.internal.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Edit.Lease.Action;
import dev.quoin.kv.spi.message.Request;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A ticket whose place is its key. It is written after the last ticket, on the condition that this
 * is still the last, and becomes a holder by a write that checks the tickets before it.
 *
 * <p>It serves where a {@link SequencedTicket} cannot: for a caller that does not wait, in a queue
 * that spans shards, and where keys are numbered from a counter. That is so in an election, and in
 * a lock or semaphore whose counter is stored from preview 2.
 */
final class AppendedTicket extends OwnedTicket {
  private static final char SEPARATOR = '-';

  private final StoreLeases store;
  private final Ticket ticket;

  private AppendedTicket(Joiner joiner, ShardLease shard, Bytes key, long token) {
    super(joiner.queue(), shard, key, token);
    this.store = joiner.store();
    this.ticket = joiner.ticket();
  }

  /**
   * Joins a queue, directly as a holder if a permit is free. Returns null if none is free and
   * {@code waits} is false.
   */
  static @Nullable OwnedTicket enqueue(
      TicketQueue queue, StoreLeases store, Ticket ticket, boolean waits, WaitDeadline deadline) {
    Joiner joiner = new Joiner(queue, store, ticket, deadline);
    return waits ? joiner.join() : joiner.joinIfFree();
  }

  /** One caller's attempts to append its ticket. */
  private record Joiner(
      TicketQueue queue, StoreLeases store, Ticket ticket, WaitDeadline deadline) {
    @Nullable OwnedTicket joinIfFree() {
      // Optimistically assume an empty queue: an uncontended lock then takes one request.
      OwnedTicket joined = tryAppend(List.of(), null, List.of());
      for (boolean hasLost = false; joined == null; hasLost = true) {
        List<Entry> tail = readTail();
        if (tail.size() == queue.permits()) {
          return null;
        }
        Entry counter = readCounter();
        // A busy semaphore may have free permits and still change during every compare-and-set.
        // After losing one, join with a write that cannot conflict. The caller leaves again if that
        // ticket gets no permit.
        joined =
            hasLost && counter == null && queue.permits() > 1
                ? SequencedTicket.enqueue(queue, store, ticket, deadline)
                : tryAppend(tail, counter, List.of());
      }
      return joined;
    }

    /**
     * Appends a ticket for a caller that waits. Of several concurrent attempts only one succeeds,
     * and a slow client could lose every time. So after one failure the caller queues at the
     * entrance, which newcomers may not pass.
     */
    OwnedTicket join() {
      TicketQueue entrance = queue.entrance();
      OwnedTicket joined = tryAppend(readTail(), readCounter(), List.of(entrance.isEmpty()));
      if (joined != null) {
        return joined;
      }
      OwnedTicket turn;
      try {
        turn = entrance.awaitTurn("", deadline);
      } catch (KvException e) {
        // The timeout ran out at the entrance, although the semaphore may have a free permit. A
        // caller must get a free permit however short its timeout, so append out of turn, within
        // the grace period.
        if (e.code() == ErrorCode.DEADLINE_EXCEEDED && queue.permits() > 1) {
          return append();
        }
        throw e;
      }
      try {
        return deadline.retry(queue.description(), this::append);
      } finally {
        RunningLease.undo(() -> turn.release(deadline.withinGrace(Cleanups.BRIEF_WAIT)));
      }
    }

    private OwnedTicket append() {
      OwnedTicket joined = null;
      while (joined == null) {
        joined = tryAppend(readTail(), readCounter(), List.of());
      }
      return joined;
    }

    private List<Entry> readTail() {
      queue.lease().checkValid();
      return queue.readLast(KeyRange.prefix(queue.prefix()), queue.permits(), deadline);
    }

    private @Nullable Entry readCounter() {
      return deadline.limit(queue.keyspace()).get(queue.counter()).orElse(null);
    }

    /** Returns null if the tail or the counter has changed, or a further check fails. */
    private @Nullable OwnedTicket tryAppend(
        List<Entry> tail, @Nullable Entry counter, List<Check> further) {
      boolean isFree = tail.size() < queue.permits();
      KeyRange whole = KeyRange.prefix(queue.prefix());
      KeyRange seen = isFree ? whole : new KeyRange(tail.getLast().key(), whole.to());
      List<Check> checks = new ArrayList<>(further);
      checks.add(
          new Check.Unchanged(
              RunningLease.KEYSPACE, queue.counter(), counter == null ? null : counter.version()));
      checks.add(unchanged(seen, tail));

      long id = store.id();
      Bytes last = tail.isEmpty() ? null : tail.get(0).key();
      long number;
      Bytes key;
      Request first;
      if (queue.isCounted() || counter != null || (last != null && !queue.hasPosition(last))) {
        number = nextNumber(counter, id);
        key = queue.key(number);
        first =
            new Request.Put(
                RunningLease.KEYSPACE,
                queue.counter(),
                Bytes.utf8(Long.toString(number)),
                PutOptions.ALWAYS);
      } else {
        number = 0;
        key = queue.key(last == null ? 1 : queue.position(last) + 1, SEPARATOR, ticket);
        first = queue.newToken(id);
      }
      Bytes value = (isFree ? ticket.holding() : ticket).value();
      return write(
          queue,
          store,
          new StoreLeases.Attachment(id, key, checks, List.of(first), value, null),
          isFree,
          deadline,
          done ->
              new AppendedTicket(
                  this, done.shard(), key, number != 0 ? number : done.firstNumber()));
    }

    private long nextNumber(@Nullable Entry counter, long id) {
      long counted = counter == null ? 0 : Long.parseLong(counter.value().toUtf8());
      return Math.max(
          counted + 1,
          store.edit(
              RunningLease.KEYSPACE,
              queue.counter(),
              new Edit.Lease(Action.TOKEN, id, 0),
              deadline.limit(queue.keyspace()).timeout()));
    }
  }

  private static Check unchanged(KeyRange range, List<Entry> entries) {
    return new Check.RangeUnchanged(
        RunningLease.KEYSPACE,
        range,
        entries.size(),
        entries.stream().mapToLong(Check::digest).sum());
  }

  @Override
  List<Entry> readAhead(WaitDeadline deadline) {
    return queue.readUpTo(key(), deadline);
  }

  @Override
  void confirm(List<Entry> ahead, WaitDeadline deadline) {
    Check check = unchanged(KeyRange.of(queue.prefix(), KeyRange.after(key())), ahead);
    StoreLeases.Attachment write =
        new StoreLeases.Attachment(
            shard.recordId().id(),
            key(),
            List.of(check),
            List.of(),
            ticket.holding().value(),
            null);
    if (store.attach(queue.keyspace(), write, deadline) != null) {
      holdIfAlive();
    }
  }
}
