package dev.quoin.kv.nearcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Polls for the keys that others have changed, and invalidates them. A response covers every write
 * that had returned when its request was sent, so the cache may serve hits until the bound has
 * passed since then. One poll runs at a time. Thread-safe.
 */
final class Revalidator {
  private static final System.Logger LOG = System.getLogger(NearCache.class.getName());

  /** The longest pause between polls, which keeps each response small. */
  private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  /** The time without reads after which polling stops, unless the bound is longer. */
  private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();

  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(2);

  /** The pause after a node has refused a poll for good, as before an upgrade. */
  private static final long REFUSED_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

  private final Store store;
  private final Slots slots;
  private final Clock clock;
  private final long boundNanos;
  private final Runnable stopListening;
  private final AtomicBoolean isPolling = new AtomicBoolean();
  private volatile long confirmedUntilNanos;
  private volatile List<KeyRange> ranges = List.of();
  private volatile boolean wasRead;
  private volatile boolean isClosed;

  // Accessed only by the poll in progress.
  private Bytes token = Bytes.EMPTY;
  private long readNanos;
  private boolean hasWarned;

  private Revalidator(Store store, Slots slots, Duration bound) {
    this.store = store;
    this.slots = slots;
    this.clock = store.platform().clock();
    this.boundNanos = Arguments.nanos(bound);
    this.confirmedUntilNanos = clock.nanos();
    this.stopListening = store.observe(new CallResults(slots));
  }

  static Revalidator start(Store store, Slots slots, Duration bound) {
    Revalidator revalidator = new Revalidator(store, slots, bound);
    var _ = revalidator.isConfirmed(revalidator.clock.nanos());
    return revalidator;
  }

  Store store() {
    return store;
  }

  Clock clock() {
    return clock;
  }

  /**
   * Returns whether the cache is fresh. Call it before each lookup, which keeps the polls going.
   */
  boolean isConfirmed(long nowNanos) {
    if (!wasRead) {
      wasRead = true;
      if (!isClosed && isPolling.compareAndSet(false, true)) {
        store.platform().scheduler().execute(this::poll);
      }
    }
    return nowNanos - confirmedUntilNanos < 0 && !isClosed;
  }

  /** Returns whether the polls report changes of a key. */
  boolean covers(Bytes key) {
    return ranges.stream().anyMatch(range -> range.contains(key));
  }

  /** The response waits for none of the application's continuations, and occupies no I/O thread. */
  private CompletableFuture<Response> send(Request request) {
    return store
        .background()
        .submit(request, POLL_TIMEOUT.toNanos(), Decoders.RESPONSE)
        .whenCompleteAsync((_, _) -> {}, store.platform().scheduler()::execute);
  }

  private void poll() {
    long now = clock.nanos();
    if (wasRead) {
      wasRead = false;
      readNanos = now;
    }
    if (isClosed || now - readNanos > Math.max(IDLE_NANOS, boundNanos)) {
      isPolling.set(false);
      // A read may have found the flag still set.
      wasRead = false;
      return;
    }
    Request request = new Request.Revalidate(slots.keyspace(), List.of(KeyRange.all()), token);
    var _ =
        CompletableFuture.completedFuture(request)
            .thenCompose(this::send)
            .thenAccept(response -> apply((Response.Invalidated) response, now))
            .whenComplete((done, failure) -> {
              long pause = failure == null ? usualPause() : failed(Futures.unwrap(failure));
              long left = Math.max(0, now + pause - clock.nanos());
              store.platform().scheduler().schedule(this::poll, Duration.ofNanos(left));
            });
  }

  private long usualPause() {
    return Math.min(MAX_PAUSE_NANOS, boundNanos / 3);
  }

  private void apply(Response.Invalidated response, long sentNanos) {
    if (response.all() || !response.ranges().equals(ranges)) {
      ranges = response.ranges();
      slots.invalidate(KeyRange.all());
    } else {
      response.keys().forEach(slots::invalidate);
    }
    token = response.token();
    confirmedUntilNanos = sentNanos + boundNanos;
  }

  /** Returns the pause before the next poll. */
  private long failed(Throwable failure) {
    if (failure instanceof KvException known && known.code().isRetryable()) {
      return usualPause();
    }
    confirmedUntilNanos = clock.nanos();
    token = Bytes.EMPTY;
    slots.invalidate(KeyRange.all());
    if (failure instanceof KvException known && known.code() == ErrorCode.CLOSED) {
      close();
    } else if (!hasWarned) {
      hasWarned = true;
      LOG.log(
          System.Logger.Level.WARNING,
          "the near cache of keyspace {0} sends all reads to the store until it can confirm their freshness: {1}",
          slots.keyspace(),
          failure.getMessage());
    }
    return REFUSED_PAUSE_NANOS;
  }

  void close() {
    isClosed = true;
    stopListening.run();
    slots.invalidate(KeyRange.all());
  }
}
