package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.cache.event.CacheEntryListenerException;
import org.jspecify.annotations.Nullable;

/**
 * Queues the events of a cache in the order in which its watch reports their changes. Thread-safe.
 *
 * <p>That includes the writes of this process. A writer announces its event before it writes, and
 * the watch queues it. The writer then waits for the synchronous listeners. Only while there is no
 * watch, and so no other event, are announced events queued without it.
 *
 * <p>The watch's thread never calls a listener, so a listener may write and wait for the watch. It
 * never waits for another listener, though: if its event is not the next of its key, its write
 * returns first. So does a write whose thread holds a lock that an earlier listener waits for.
 */
final class OrderedEvents {
  private static final Duration ROOM_TIMEOUT = Duration.ofSeconds(10);

  /** Outlasts the polls that a watch may waste on nodes in a minority. */
  private static final long EVENT_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);

  /**
   * Set while a thread calls the synchronous listeners of any cache. It collects their writes that
   * have returned before their own listeners ran.
   */
  private static final ThreadLocal<Queue<OwnWrite>> NESTED = new ThreadLocal<>();

  private final Platform platform;
  private final CacheWatch watch;
  private final Consumer<Throwable> failures;
  private final KeyQueues synchronous;

  /** Makes the synchronous calls that no writer waits for. */
  private final Deliveries unattended;

  private final Deliveries asynchronous;

  /** By their sequence. Guarded by this, as are the next fields and the state of each write. */
  private final Map<Long, OwnWrite> announced = new LinkedHashMap<>();

  private boolean isWatching;

  /** The last write that was queued without a watch. A new watch may still report it. */
  private long lastUnwatched;

  OrderedEvents(Platform platform, CacheWatch watch, Consumer<Throwable> failures) {
    this.platform = platform;
    this.watch = watch;
    this.failures = failures;
    this.synchronous = new KeyQueues(platform.clock());
    this.unattended = new Deliveries(platform, failures);
    this.asynchronous = new Deliveries(platform, failures);
  }

  synchronized void watchBegan() {
    isWatching = true;
  }

  /** Queues the events of this process that the watch will no longer report. */
  synchronized void watchEnded() {
    isWatching = false;
    for (OwnWrite write : List.copyOf(announced.values())) {
      write.isWatched = false;
      if (write.isWritten) {
        write.enqueue();
      }
    }
  }

  /** Queues the event of an expiry or of another process. Blocks while the queues are full. */
  void addRemote(Notification event) {
    if (!event.asynchronous().isEmpty()) {
      asynchronous.reserveForWatch(event.bytes());
    }
    if (!event.synchronous().isEmpty()) {
      unattended.reserveForWatch(event.bytes());
    }
    synchronized (this) {
      enqueue(event);
      runUnattended(event);
    }
  }

  /** Gives the asynchronous listeners a moment to receive the events that are due. */
  void drain() {
    asynchronous.awaitIdle(DRAIN_TIMEOUT);
  }

  /** Queues the event of a write of this process, and returns false if it was not announced. */
  synchronized boolean addOwn(long sequence) {
    OwnWrite write = announced.get(sequence);
    if (write == null) {
      return sequence <= lastUnwatched;
    }
    write.enqueue();
    if (write.isAttended
        && !write.event.synchronous().isEmpty()
        && announced.values().stream().noneMatch(other -> other.isWritten)) {
      // The writer's next event comes sooner if no poll is waiting.
      watch.pause();
    }
    return true;
  }

  /**
   * Queues the event of the removal that has {@linkplain OwnWrite#deletes deleted} a value, if any.
   */
  synchronized void addOwnDelete(long deletedWrite) {
    announced.values().stream()
        .filter(write -> Objects.equals(write.deleted, deletedWrite))
        .findFirst()
        .ifPresent(write -> addOwn(write.sequence));
  }

  private void enqueue(Notification event) {
    if (!event.asynchronous().isEmpty()) {
      asynchronous.add(event.asynchronous(), event.bytes());
    }
    if (!event.synchronous().isEmpty()) {
      synchronous.add(event.id(), event.synchronous());
    }
  }

  /** Has queued calls made in the background, for which room is reserved. */
  private void runUnattended(Notification event) {
    if (event.synchronous().isEmpty()) {
      return;
    }
    Runnable task =
        () -> {
          NESTED.set(new ArrayDeque<>());
          try {
            // This thread holds no lock, so a suspected deadlock is only a long wait for another.
            KeyQueues.Result result;
            do {
              result = synchronous.run(event.id(), event.synchronous(), Long.MAX_VALUE);
            } while (result == KeyQueues.Result.DEADLOCKED);
          } finally {
            NESTED.remove();
          }
          for (ListenerCall call : event.synchronous()) {
            Throwable failure = call.failure();
            if (failure != null) {
              failures.accept(failure);
            }
          }
        };
    unattended.add(List.of(task), event.bytes());
  }

  /** Announces the event of a write that is about to be made. Waits for room in the queue. */
  OwnWrite announce(long sequence, Notification event) {
    boolean fits =
        event.asynchronous().isEmpty() || asynchronous.reserve(event.bytes(), ROOM_TIMEOUT);
    return register(sequence, fits ? event : event.withoutAsynchronous(), fits);
  }

  /**
   * Announces the events of one transaction by their sequence, or returns null if the queue is
   * full. It does not wait for room, because it holds some that only its own write can free.
   */
  @Nullable List<OwnWrite> tryAnnounceAll(Map<Long, Notification> events) {
    List<OwnWrite> writes = new ArrayList<>();
    for (Map.Entry<Long, Notification> each : events.entrySet()) {
      Notification event = each.getValue();
      if (!event.asynchronous().isEmpty() && !asynchronous.reserve(event.bytes(), Duration.ZERO)) {
        writes.forEach(OwnWrite::cancel);
        return null;
      }
      writes.add(register(each.getKey(), event, true));
    }
    return writes;
  }

  private synchronized OwnWrite register(long sequence, Notification event, boolean fits) {
    event.synchronous().forEach(call -> call.owner = Thread.currentThread());
    OwnWrite write = new OwnWrite(sequence, event, fits);
    announced.put(sequence, write);
    return write;
  }

  /** A write of this process. Its thread reports the outcome, and awaits it if it succeeded. */
  final class OwnWrite {
    private final long sequence;
    private final boolean fits;
    private Notification event;
    private boolean isWatched = isWatching;
    private boolean isWritten;
    private boolean isQueued;
    private boolean isAttended = true;
    private @Nullable Long deleted;

    private OwnWrite(long sequence, Notification event, boolean fits) {
      this.sequence = sequence;
      this.event = event;
      this.fits = fits;
    }

    Bytes id() {
      return event.id();
    }

    /**
     * Announces that this removal will be a plain delete. That carries no sequence, so the watch
     * recognizes it by the write whose value it deletes.
     */
    void deletes(long write) {
      synchronized (OrderedEvents.this) {
        deleted = write;
      }
    }

    private void enqueue() {
      announced.remove(sequence);
      isQueued = true;
      lastUnwatched = isWatched ? lastUnwatched : Math.max(lastUnwatched, sequence);
      OrderedEvents.this.enqueue(event);
      if (!isAttended) {
        runUnattended(event);
      }
      OrderedEvents.this.notifyAll();
    }

    /** Reports that the store has the write. Call it while the key is locked. */
    void succeeded() {
      synchronized (OrderedEvents.this) {
        isWritten = true;
        if (isQueued) {
          return;
        } else if (isWatched) {
          watch.resume();
        } else {
          enqueue();
        }
      }
    }

    /** Reports a failure. If the write took effect all the same, it counts as another process's. */
    void cancel() {
      synchronized (OrderedEvents.this) {
        if (isQueued) {
          leave();
          return;
        }
        announced.remove(sequence);
        if (!event.asynchronous().isEmpty()) {
          asynchronous.release(event.bytes());
        }
      }
    }

    /** Leaves the synchronous calls to the background, and returns false if it has no room. */
    private boolean leave() {
      synchronized (OrderedEvents.this) {
        isAttended = false;
        event.synchronous().forEach(call -> call.owner = null);
        if (event.synchronous().isEmpty()) {
          return true;
        } else if (!unattended.reserve(event.bytes(), Duration.ZERO)) {
          synchronous.remove(event.id(), event.synchronous());
          event = event.withoutSynchronous();
          return false;
        } else if (isQueued) {
          runUnattended(event);
        }
        return true;
      }
    }

    /**
     * Returns once the synchronous listeners have handled the event.
     *
     * @throws CacheEntryListenerException if one fails, or any listener stays too far behind
     */
    void await() {
      if (!event.synchronous().isEmpty()) {
        Queue<OwnWrite> nested = NESTED.get();
        if (nested == null) {
          awaitOutermost();
        } else if (awaitQueued(EVENT_TIMEOUT_NANOS, true) == KeyQueues.Result.DONE
            && synchronous.areNext(event.id(), event.synchronous())) {
          finish(synchronous.run(event.id(), event.synchronous(), EVENT_TIMEOUT_NANOS));
        } else {
          finish(KeyQueues.Result.DEADLOCKED);
          nested.add(this);
        }
      }
      if (!fits) {
        throw late("an asynchronous listener misses the event, because too many wait for it");
      }
    }

    /** Also waits for the events of the listeners' writes, whose failures are only logged. */
    private void awaitOutermost() {
      long end = platform.clock().nanos() + EVENT_TIMEOUT_NANOS;
      Queue<OwnWrite> nested = new ArrayDeque<>();
      NESTED.set(nested);
      try {
        KeyQueues.Result result = runUntil(end);
        finish(result);
        while (result == KeyQueues.Result.DONE
            && !nested.isEmpty()
            && end - platform.clock().nanos() > 0) {
          result = nested.remove().runUntil(end);
        }
      } finally {
        NESTED.remove();
      }
    }

    private KeyQueues.Result runUntil(long endNanos) {
      KeyQueues.Result queued =
          awaitQueued(endNanos - platform.clock().nanos(), asynchronous.isCallerDelivering());
      return queued == KeyQueues.Result.DONE
          ? synchronous.run(event.id(), event.synchronous(), endNanos - platform.clock().nanos())
          : queued;
    }

    /** A watch that waits for room may be waiting for the caller, if that is a listener. */
    private KeyQueues.Result awaitQueued(long timeoutNanos, boolean isListener) {
      BooleanSupplier isOver =
          () ->
              isQueued
                  || (isListener && (unattended.isWatchWaiting() || asynchronous.isWatchWaiting()));
      synchronized (OrderedEvents.this) {
        if (!Monitors.await(OrderedEvents.this, isOver, timeoutNanos, platform.clock())) {
          return KeyQueues.Result.TIMED_OUT;
        }
        return isQueued ? KeyQueues.Result.DONE : KeyQueues.Result.DEADLOCKED;
      }
    }

    private void finish(KeyQueues.Result result) {
      if (result == KeyQueues.Result.DONE) {
        event.synchronous().forEach(call -> rethrow(call.failure()));
      } else if (!leave()) {
        throw late("a synchronous listener misses the event, because too many wait for it");
      } else if (result == KeyQueues.Result.TIMED_OUT) {
        throw late("a synchronous listener has not received the event yet");
      }
    }
  }

  private static CacheEntryListenerException late(String what) {
    return new CacheEntryListenerException("The entry was changed, but " + what);
  }

  private static void rethrow(@Nullable Throwable failure) {
    if (failure instanceof Error error) {
      throw error;
    } else if (failure instanceof CacheEntryListenerException known) {
      throw known;
    } else if (failure != null) {
      throw new CacheEntryListenerException(failure);
    }
  }
}
