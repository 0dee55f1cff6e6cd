package dev.quoin.kv.internal.lease;

import dev.quoin.kv.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SequencedTicket}s of one lease record, in the order of each queue. They keep the cost
 * of a turn constant when many threads wait for one lock. Thread-safe.
 *
 * <p>A ticket cannot get a permit while enough tickets of its own lease are ahead of it, so it
 * waits for those in memory, without a read or a watch. And no ticket can join ahead of another, so
 * one read of the whole queue shows all tickets of the lease which keys they must check.
 */
final class LocalQueues {
  /** With more keys than this to check, besides those of the holders, a scan is cheaper. */
  private static final int MAX_CHECKED_WAITERS = 256;

  /** The write that joins a queue draws the token, so tokens are in the order of the queue. */
  private static final Comparator<Place> ORDER =
      Comparator.<Place>comparingLong(place -> place.token).thenComparing(place -> place.key);

  /** By the prefix of the tickets. Guarded by this, as are the lines. */
  private final Map<Bytes, Line> lines = new HashMap<>();

  private static final class Line {
    final NavigableSet<Place> places = new TreeSet<>(ORDER);
    long arrivals;

    /** The keys that the last whole read has found, in the order of the queue, unless gone. */
    Set<Bytes> known = Set.of();

    /**
     * The number of arrivals before that read began. It may have missed what is ahead of others.
     */
    long knownArrivals;

    /** Whether the tickets no longer wait in memory. */
    boolean isWoken;
  }

  /** Adds a ticket that has been written. */
  Place add(TicketQueue queue, Bytes key, long token) {
    Place place;
    synchronized (this) {
      Line line = lines.computeIfAbsent(queue.prefix(), _ -> new Line());
      place = new Place(queue, line, key, token);
      line.places.add(place);
      if (line.isWoken) {
        place.wake();
      }
    }
    place.advance();
    return place;
  }

  /** The position of a ticket among those of its lease. */
  final class Place {
    private final TicketQueue queue;
    private final Line line;
    private final Bytes key;
    private final long token;
    private final long arrival;

    /** Completes when the ticket is at most one place from the {@link #front}. */
    final CompletableFuture<Boolean> next = new CompletableFuture<>();

    /** Completes when the lease's own tickets no longer keep this one from a permit. */
    final CompletableFuture<Boolean> front = new CompletableFuture<>();

    private Place(TicketQueue queue, Line line, Bytes key, long token) {
      this.queue = queue;
      this.line = line;
      this.key = key;
      this.token = token;
      this.arrival = ++line.arrivals;
    }

    /** Ends the ticket's wait in memory. */
    void wake() {
      front.complete(true);
      next.complete(true);
    }

    /**
     * Makes every present and future ticket of the line read the queue for itself. That is needed
     * if some tickets wait in the order of the keys, because only so does each find out whether it
     * blocks one of those. It also ends each wait at once when the store closes.
     */
    void wakeAll() {
      List<Place> all;
      synchronized (LocalQueues.this) {
        all = line.isWoken ? List.of() : List.copyOf(line.places);
        line.isWoken = true;
      }
      all.forEach(Place::wake);
    }

    /** Removes the ticket, and wakes those that move up. Idempotent. */
    void leave() {
      synchronized (LocalQueues.this) {
        if (line.places.remove(this) && line.places.isEmpty()) {
          lines.remove(queue.prefix());
        }
      }
      advance();
    }

    private void advance() {
      List<Place> first = new ArrayList<>();
      synchronized (LocalQueues.this) {
        for (Place each : line.places) {
          if (first.size() > queue.permits()) {
            break;
          }
          first.add(each);
        }
      }
      for (int i = 0; i < first.size(); i++) {
        if (i < queue.permits()) {
          first.get(i).wake();
        } else {
          first.get(i).next.complete(true);
        }
      }
    }

    /** Returns the value to pass to {@link #share} for a read that begins after this call. */
    long arrivals() {
      synchronized (LocalQueues.this) {
        return line.arrivals;
      }
    }

    /** Returns whether the lease has other tickets in the queue. */
    boolean hasCompany() {
      synchronized (LocalQueues.this) {
        return line.places.size() > 1;
      }
    }

    /** Records the keys of a whole queue that is ordered by version, in that order. */
    void share(List<Bytes> keys, long arrivals) {
      Set<Bytes> known = new LinkedHashSet<>(keys);
      synchronized (LocalQueues.this) {
        if (arrivals >= line.knownArrivals) {
          line.known = known;
          line.knownArrivals = arrivals;
        }
      }
    }

    /** Returns the keys that may be ahead of the ticket, and its own, or null if it must scan. */
    @Nullable List<Bytes> keysToCheck() {
      synchronized (LocalQueues.this) {
        if (arrival > line.knownArrivals) {
          return null;
        }
        List<Bytes> keys = new ArrayList<>();
        for (Bytes each : line.known) {
          keys.add(each);
          if (each.equals(key)) {
            return keys;
          } else if (keys.size() > queue.permits() + MAX_CHECKED_WAITERS) {
            break;
          }
        }
        return null;
      }
    }

    /** Records that some of the {@link #keysToCheck} are gone. */
    void forget(Collection<Bytes> gone) {
      synchronized (LocalQueues.this) {
        gone.forEach(line.known::remove);
      }
    }
  }
}
