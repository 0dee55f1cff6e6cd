package dev.quoin.kv.jcache;

import dev.quoin.kv.Change;
import dev.quoin.kv.Watch;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.function.Supplier;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * The watch of a cache's entries, which is replaced when it fails. Thread-safe.
 *
 * <p>A store answers a poll at once if it has changes, but delays one that was already waiting, to
 * collect more. The receiver can therefore postpone the next poll until a write has been made.
 */
final class CacheWatch {
  private static final Duration REWATCH_DELAY = Duration.ofSeconds(1);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofMillis(10);

  /** Receives the changes, one at a time. */
  interface Receiver {
    /** Called once a watch is open, which reports every later change. */
    void began();

    /** Handles a change, and must not throw. It may call {@link #pause}. */
    void changed(Change change);

    /** Called when the watch has failed or was stopped. */
    void ended();
  }

  private final String cache;
  private final Supplier<Watch> source;
  private final Scheduler scheduler;
  private final Clock clock;
  private final Receiver receiver;

  /** Guarded by this. */
  private @Nullable Watch watch;

  /** When a watch last failed. Guarded by this. */
  private long failedNanos;

  /** Guards the following fields. Unlike this, it is never held during a call of the store. */
  private final Object pacing = new Object();

  private Scheduler.@Nullable Cancellable pause;
  private Flow.@Nullable Subscription postponed;

  CacheWatch(String cache, Supplier<Watch> source, Platform platform, Receiver receiver) {
    this.cache = cache;
    this.source = source;
    this.scheduler = platform.scheduler();
    this.clock = platform.clock();
    this.failedNanos = clock.nanos() - REWATCH_DELAY.toNanos();
    this.receiver = receiver;
  }

  /** Opens the watch, unless it is open or being replaced. */
  synchronized void start() {
    if (watch == null) {
      open();
    }
  }

  private void open() {
    Watch opened = source.get();
    watch = opened;
    receiver.began();
    opened.subscribe(new Changes(opened));
  }

  synchronized void stop() {
    if (watch != null) {
      watch.close();
      watch = null;
      receiver.ended();
    }
  }

  private synchronized void failed(Watch failed) {
    if (failed.equals(watch)) {
      receiver.ended();
      // Changes are lost until the next watch opens, so only repeated failures are paced.
      long now = clock.nanos();
      boolean isRepeated = now - failedNanos < REWATCH_DELAY.toNanos();
      failedNanos = now;
      scheduler.schedule(() -> replace(failed), isRepeated ? REWATCH_DELAY : Duration.ZERO);
    }
  }

  /** Replaces a watch that has failed, unless it has been stopped meanwhile. */
  private synchronized void replace(Watch failed) {
    try {
      if (failed.equals(watch)) {
        open();
      }
    } catch (CacheException e) {
      scheduler.schedule(() -> replace(failed), RETRY_DELAY);
    }
  }

  /** Postpones the next change until {@link #resume}, or briefly. Does not block. */
  void pause() {
    synchronized (pacing) {
      if (pause == null) {
        pause = scheduler.schedule(this::resume, MAX_PAUSE);
      }
    }
  }

  /** Ends any pause. Does not block. */
  void resume() {
    synchronized (pacing) {
      if (pause != null) {
        pause.cancel();
        pause = null;
      }
      if (postponed != null) {
        postponed.request(1);
        postponed = null;
      }
    }
  }

  private void requestNext(Flow.Subscription subscription) {
    synchronized (pacing) {
      if (pause != null && postponed == null) {
        postponed = subscription;
      } else {
        subscription.request(1);
      }
    }
  }

  private final class Changes implements Flow.Subscriber<Change> {
    private final Watch source;
    private Flow.@Nullable Subscription subscription;

    Changes(Watch source) {
      this.source = source;
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
      subscription = started;
      started.request(1);
    }

    @Override
    public void onNext(Change change) {
      receiver.changed(change);
      requestNext(Objects.requireNonNull(subscription));
    }

    @Override
    public void onError(Throwable failure) {
      failed(source);
      Resources.LOG.log(
          Level.WARNING,
          "The listeners of cache " + Escapes.of(cache) + " may miss changes by other processes",
          failure);
    }

    @Override
    public void onComplete() {
      // The last listener was removed, or the cache was closed.
    }
  }
}
