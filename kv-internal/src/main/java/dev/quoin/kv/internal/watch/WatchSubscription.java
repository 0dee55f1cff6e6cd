package dev.quoin.kv.internal.watch;

import dev.quoin.kv.Change;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Delivers a watch's changes to its subscriber. Occupies a thread only during delivery. */
final class WatchSubscription implements Flow.Subscription {
  private final PollingWatch watch;
  private final Flow.Subscriber<? super Change> subscriber;
  private final Scheduler scheduler;
  private final AtomicLong demand = new AtomicLong();
  private final BackgroundTask drainTask;

  /** Set once onSubscribe has returned. Demand that is signalled earlier must wait until then. */
  private volatile boolean started;

  private volatile boolean hasInvalidDemand;
  private volatile boolean pausing;

  // Accessed only by the drain task.
  private @Nullable CompletableFuture<Response.Changes> pendingPoll;
  private boolean ended;

  WatchSubscription(
      PollingWatch watch, Flow.Subscriber<? super Change> subscriber, Scheduler scheduler) {
    this.watch = watch;
    this.subscriber = subscriber;
    this.scheduler = scheduler;
    this.drainTask =
        new BackgroundTask(scheduler, Duration.ZERO, this::drain, WatchSubscription::logFailure);
  }

  private static void logFailure(Throwable failure) {
    System.getLogger(WatchSubscription.class.getName())
        .log(System.Logger.Level.WARNING, "failed to notify the subscriber of a watch", failure);
  }

  void begin() {
    subscriber.onSubscribe(this);
    started = true;
    drainTask.request();
  }

  /** Rejects an additional subscriber in the way that Reactive Streams requires. */
  static void reject(Flow.Subscriber<? super Change> other) {
    other.onSubscribe(
        new Flow.Subscription() {
          @Override
          public void request(long count) {}

          @Override
          public void cancel() {}
        });
    other.onError(
        new IllegalStateException("the watch already has a subscriber; open another watch"));
  }

  void wake() {
    drainTask.request();
  }

  @Override
  public void request(long count) {
    if (count <= 0) {
      hasInvalidDemand = true;
    } else {
      demand.accumulateAndGet(count, (now, more) -> now + more < 0 ? Long.MAX_VALUE : now + more);
    }
    drainTask.request();
  }

  @Override
  public void cancel() {
    watch.close();
  }

  private void drain() {
    if (ended || !started) {
      return;
    }
    try {
      if (hasInvalidDemand) {
        throw new IllegalArgumentException("the number of requested changes must be positive");
      }
      while (!watch.isClosed() && demand.get() > 0 && !pausing && isPollDone()) {
        Change next = watch.poll();
        if (next != null) {
          demand.decrementAndGet();
          subscriber.onNext(next);
        } else {
          fetch();
        }
      }
      if (watch.isClosed()) {
        ended = true;
        subscriber.onComplete();
      }
    } catch (Throwable e) {
      // Other JVM languages throw checked exceptions without declaring them.
      ended = true;
      try {
        watch.close();
      } finally {
        subscriber.onError(e);
      }
    }
  }

  private boolean isPollDone() {
    CompletableFuture<Response.Changes> response = pendingPoll;
    return response == null || response.isDone();
  }

  /** Consumes the response to the pending poll, or sends a poll if none is pending. */
  private void fetch() {
    CompletableFuture<Response.Changes> response = pendingPoll;
    pendingPoll = null;
    if (response == null) {
      CompletableFuture<Response.Changes> next = watch.sendPoll(PollingWatch.MAX_WAIT);
      pendingPoll = next;
      var _ = next.whenComplete((changes, failure) -> drainTask.request());
      return;
    }
    try {
      watch.accept(response.join());
    } catch (CancellationException e) {
      // Only closing the watch cancels a poll.
      return;
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof KvException known)) {
        throw e;
      }
      Duration pause = watch.pauseAfter(known);
      pausing = true;
      var _ = scheduler.schedule(this::resume, pause);
    }
  }

  private void resume() {
    pausing = false;
    drainTask.request();
  }
}
