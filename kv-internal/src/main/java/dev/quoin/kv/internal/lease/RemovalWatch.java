package dev.quoin.kv.internal.lease;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Watch;
import dev.quoin.kv.internal.watch.PollingWatch;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the removal of the tickets that a waiter has found ahead of its own. Thread-safe.
 *
 * <p>A ticket may be removed after the waiter has read the queue, but before its watch begins. A
 * new watch must therefore be followed by a second read, which costs a round trip to a majority. If
 * the lease's previous wait has just ended, as in a busy queue, the watch resumes from that
 * position instead. It lies before the first read, so no removal is missed.
 */
final class RemovalWatch {
  /**
   * The maximum age of a position from which a watch resumes. The shard searches all changes since
   * then, which soon costs more than a second read.
   */
  private static final Duration MAX_AGE = Duration.ofMillis(100);

  /** A position in the shard's changes, and when it was current. */
  private record Bookmark(Function<KeyRange, Watch> watches, long nanos) {}

  private final RunningLease lease;
  private volatile @Nullable Bookmark last;

  RemovalWatch(RunningLease lease) {
    this.lease = lease;
  }

  /** Returns a wait for tickets that are read after this call. */
  Wait prepare(OwnedTicket waiter) {
    Bookmark known = last;
    return new Wait(
        waiter, known != null && lease.nanos() - known.nanos() < MAX_AGE.toNanos() ? known : null);
  }

  final class Wait {
    private final OwnedTicket waiter;
    private final @Nullable Bookmark start;

    private Wait(OwnedTicket waiter, @Nullable Bookmark start) {
      this.waiter = waiter;
      this.start = start;
    }

    /** Returns true once one of the tickets is deleted, or false if the wait ends otherwise. */
    boolean forAnyOf(List<Entry> tickets, WaitDeadline deadline) {
      TicketQueue queue = waiter.queue;
      deadline.left(queue.description());
      NavigableSet<Bytes> keys = new TreeSet<>(tickets.stream().map(Entry::key).toList());
      KeyRange range = KeyRange.of(keys.first(), KeyRange.after(keys.last()));
      try (Watch watch =
          start == null
              ? deadline.limit(queue.keyspace()).watch(range)
              : start.watches().apply(range)) {
        lease.waitsOn(waiter, watch::close);
        boolean isRemoved =
            start == null && deadline.limit(queue.keyspace()).getAll(keys).size() < keys.size();
        while (!isRemoved && waiter.isTracked() && !lease.hasEnded()) {
          isRemoved =
              watch
                  .next(deadline.left(queue.description()))
                  .filter(change -> change.value().isEmpty() && keys.contains(change.key()))
                  .isPresent();
        }
        if (isRemoved && watch instanceof PollingWatch ended) {
          last = new Bookmark(ended.continuation(), lease.nanos());
        }
        return isRemoved;
      } catch (KvException e) {
        if (e.code() != ErrorCode.HISTORY_GONE && e.code() != ErrorCode.NOT_FOUND) {
          throw e;
        }
        last = null;
        return false;
      } finally {
        lease.wake(waiter);
      }
    }
  }
}
