package dev.quoin.kv.jcache;

import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
 * <p>The watch's thread never calls a listener, so a listener may write and wait for the watch.
 */
final class OrderedEvents {
  /** Limited, because a writer may hold a lock that a listener waits for. */
  private static final Duration WRITER_TIMEOUT = Duration.ofSeconds(10);

  /** How long the watch may still report a write whose outcome is unknown. */
  private static final Duration IN_DOUBT_PERIOD = Duration.ofMinutes(1);

  private final Platform platform;
  private final CacheWatch watch;
  private final Consumer<Throwable> failures;
  private final KeyQueues synchronous;

  /** Makes the synchronous calls that no writer waits for. */
  private final Deliveries unattended;

  private final Deliveries asynchronous;

  /** By their sequence. Guarded by this, as are the next field and the state of each write. */
  private final Map<Long, OwnWrite> announced = new LinkedHashMap<>();

  private boolean isWatching;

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

  /** Queues an announced event. A write without one only changed an expiry, or has no listeners. */
  synchronized void addOwn(long sequence) {
    OwnWrite write = announced.get(sequence);
    if (write == null) {
      return;
    }
    write.enqueue();
    if (write.isAttended
        && !write.event.synchronous().isEmpty()
        && announced.values().stream().noneMatch(other -> other.isWritten)) {
      // The writer's next event comes sooner if no poll is waiting.
      watch.pause();
    }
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
          var unused = synchronous.run(event.id(), event.synchronous(), Long.MAX_VALUE);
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
        event.asynchronous().isEmpty() || asynchronous.reserve(event.bytes(), WRITER_TIMEOUT);
    synchronized (this) {
      OwnWrite write = new OwnWrite(sequence, fits ? event : event.withoutAsynchronous(), fits);
      announced.put(sequence, write);
      return write;
    }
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
    private boolean hasStoppedWatch;

    private OwnWrite(long sequence, Notification event, boolean fits) {
      this.sequence = sequence;
      this.event = event;
      this.fits = fits;
    }

    private void enqueue() {
      announced.remove(sequence);
      isQueued = true;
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

    /** Reports that the write was not made. */
    void cancel() {
      synchronized (OrderedEvents.this) {
        if (announced.remove(sequence) == null) {
          return;
        }
        if (!event.asynchronous().isEmpty()) {
          asynchronous.release(event.bytes());
        }
        if (!isAttended && !event.synchronous().isEmpty()) {
          unattended.release(event.bytes());
        }
      }
    }

    /** Reports a failure. If the write took effect all the same, the listeners learn of it. */
    void failed(Throwable failure) {
      leave();
      if (failure.getCause() instanceof KvException known
          && known.outcome() == Outcome.NOT_APPLIED) {
        cancel();
      } else {
        platform.scheduler().schedule(this::cancel, IN_DOUBT_PERIOD);
      }
    }

    /** Leaves the synchronous calls to the background, and returns false if it has no room. */
    private boolean leave() {
      synchronized (OrderedEvents.this) {
        isAttended = false;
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
      List<ListenerCall> calls = event.synchronous();
      boolean isDone =
          calls.isEmpty()
              || (awaitQueued() && synchronous.run(event.id(), calls, WRITER_TIMEOUT.toNanos()));
      if (!isDone) {
        if (!leave()) {
          throw late("a synchronous listener misses the event, because too many wait for it");
        } else if (!hasStoppedWatch) {
          throw late("a synchronous listener has not received the event yet");
        }
      } else {
        calls.forEach(call -> rethrow(call.failure()));
      }
      if (!fits) {
        throw late("an asynchronous listener misses the event, because too many wait for it");
      }
    }

    private boolean awaitQueued() {
      synchronized (OrderedEvents.this) {
        return Monitors.await(
                OrderedEvents.this,
                () -> isQueued || isWaitingForItself(),
                WRITER_TIMEOUT.toNanos(),
                platform.clock())
            && isQueued;
      }
    }

    /** A listener that is so far behind that the watch has stopped must return first. */
    private boolean isWaitingForItself() {
      hasStoppedWatch =
          unattended.isWatchWaitingForCaller() || asynchronous.isWatchWaitingForCaller();
      return hasStoppedWatch;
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
