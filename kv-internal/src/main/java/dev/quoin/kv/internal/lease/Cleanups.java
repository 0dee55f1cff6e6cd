package dev.quoin.kv.internal.lease;

import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.concurrent.InsertionOrderedSet;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Removes the tickets and records that a lease no longer needs. The caller makes one attempt of
 * limited duration, so that a healthy store is clean when the call returns. Further attempts run in
 * the background, until one succeeds or the lease has expired. Thread-safe.
 */
final class Cleanups {
  /** How long a call that has already failed waits for its cleanup. */
  static final Duration BRIEF_WAIT = Duration.ofMillis(500);

  private static final Duration RETRY_DELAY = Duration.ofMillis(250);
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(5);

  /**
   * During an outage, each retry waits for its whole timeout. This limit keeps the retries from
   * filling the client's bulkhead.
   */
  private static final int MAX_IN_FLIGHT = 16;

  private static final System.Logger LOG = System.getLogger(Cleanups.class.getName());

  /** A background attempt at an idempotent removal. */
  interface Retry {
    /** Returns whether the removal is complete. Does not block. */
    CompletableFuture<Boolean> start(Duration timeout);
  }

  private record Pending(Retry retry, long sinceNanos, long dueNanos) {}

  private final RunningLease lease;
  private final BackgroundTask retries;
  private final Set<Pending> pending = new InsertionOrderedSet<>();

  /** Those of the pending removals that wait only for room among the retries in flight. */
  private final Queue<Pending> due = new ConcurrentLinkedQueue<>();

  private final SerialTask starts = new SerialTask(this::startWhileRoom);
  private final AtomicInteger inFlight = new AtomicInteger();

  /** When {@link #retries} first saw that the lease has ended. Only that task uses it. */
  private @Nullable Long endedNanos;

  Cleanups(RunningLease lease) {
    this.lease = lease;
    this.retries =
        new BackgroundTask(
            lease.platform().scheduler(),
            RETRY_DELAY,
            this::startDue,
            e -> LOG.log(System.Logger.Level.WARNING, "failed to clean up a lease; will retry", e));
  }

  /**
   * Runs a removal, even if the thread is interrupted, and throws the failure of its first attempt.
   *
   * @param wait the timeout of {@code first}, which is skipped unless this is positive
   * @param first blocks, and returns whether the removal is complete
   */
  void run(Duration wait, Predicate<Duration> first, Retry retry) {
    Pending removal = new Pending(retry, lease.nanos(), lease.nanos());
    // Registered first, so that it is retried whatever fails below.
    pending.add(removal);
    try {
      if (wait.compareTo(Duration.ZERO) > 0) {
        RunningLease.uninterrupted(() -> {
          if (first.test(wait)) {
            pending.remove(removal);
          }
        });
      }
    } finally {
      if (!pending.isEmpty()) {
        retries.request();
      }
    }
  }

  private void startDue() {
    long now = lease.nanos();
    if (endedNanos == null && lease.hasEnded()) {
      endedNanos = now;
    }
    if (endedNanos != null && now - endedNanos > lease.time().toNanos()) {
      pending.forEach(pending::remove);
    }
    due.clear();
    pending.stream().filter(each -> now - each.dueNanos() >= 0).forEach(due::add);
    starts.run();
    if (!pending.isEmpty()) {
      retries.request();
    }
  }

  /** A removal that succeeds starts the next, so that a long backlog is gone soon. */
  private void startWhileRoom() {
    while (inFlight.get() < MAX_IN_FLIGHT) {
      Pending each = due.poll();
      if (each == null) {
        return;
      } else if (pending.remove(each)) {
        inFlight.incrementAndGet();
        var _ =
            CompletableFuture.completedFuture(RETRY_TIMEOUT)
                .thenCompose(each.retry()::start)
                .whenComplete((isComplete, failure) -> {
                  inFlight.decrementAndGet();
                  if (failure != null || !isComplete) {
                    repeat(each, failure);
                  }
                  if (failure == null) {
                    starts.run();
                  }
                });
      }
    }
  }

  /** Retries soon during an outage, and otherwise at doubling intervals while the lease lasts. */
  private void repeat(Pending removal, @Nullable Throwable failure) {
    boolean isOutage =
        failure != null
            && Futures.unwrap(failure) instanceof KvException error
            && error.code().isRetryable();
    if (isOutage || !lease.hasEnded()) {
      long now = lease.nanos();
      long pause =
          isOutage ? 0 : Math.min(now - removal.sinceNanos(), lease.renewalTimeout().toNanos());
      pending.add(new Pending(removal.retry(), removal.sinceNanos(), now + pause));
      retries.request();
    }
  }
}
