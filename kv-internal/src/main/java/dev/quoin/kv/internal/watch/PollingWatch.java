package dev.quoin.kv.internal.watch;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.internal.store.WatchRequests;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Watch} that long-polls its store, starting each request where the previous response
 * ended. The watch therefore survives node and connection failures, and fetches changes only as
 * fast as its consumer takes them.
 */
public final class PollingWatch implements FetchingWatch {
  /** The maximum time that the store holds a poll open before returning an empty response. */
  static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  private final WatchRequests store;
  private final Platform platform;
  private final String keyspace;
  private final KeyRange range;
  private final boolean previous;
  private final boolean withExpiries;

  /** Fetched but undelivered changes. Only the consumer accesses this and the next six fields. */
  private final Queue<Change> buffer = new ArrayDeque<>();

  /** The position after the last fetched change, where the next poll starts. */
  private WatchToken fetchedUpTo;

  /** The last delivered change, or null if the buffer has been drained since. */
  private @Nullable Change last;

  /** The position at which the buffer was last empty. */
  private WatchToken deliveredUpTo;

  private int failures;
  private long sentNanos;
  private @Nullable HeardShards shards;

  private volatile @Nullable CompletableFuture<Response.Changes> pendingPoll;
  private volatile @Nullable WatchSubscription subscription;
  private volatile @Nullable WatchAnswer lastAnswer;
  private volatile boolean closed;

  private PollingWatch(
      WatchRequests store,
      Platform platform,
      String keyspace,
      KeyRange range,
      boolean previous,
      boolean withExpiries,
      WatchToken from) {
    this.store = store;
    this.platform = platform;
    this.keyspace = keyspace;
    this.range = range;
    this.previous = previous;
    this.withExpiries = withExpiries;
    this.fetchedUpTo = from;
    this.deliveredUpTo = fetchedUpTo;
  }

  /** Opens a watch; implements {@link dev.quoin.kv.Keyspace#watch(KeyRange, WatchOptions)}. */
  public static Watch begin(
      WatchRequests store,
      Platform platform,
      String keyspace,
      KeyRange range,
      WatchOptions options) {
    WatchToken from =
        options.token().isEmpty() ? WatchToken.NOW : WatchToken.parse(options.token());
    return new PollingWatch(store, platform, keyspace, range, options.isWithPrevious(), false, from)
        .open();
  }

  /**
   * Opens a watch whose changes have their {@linkplain ResumableChanges#expiresAtMillis expiries},
   * except for entries that a lease owns. Fails with {@code UNSUPPORTED} on nodes that lack them.
   */
  public static Watch withExpiries(
      WatchRequests store, Platform platform, String keyspace, KeyRange range) {
    return new PollingWatch(store, platform, keyspace, range, false, true, WatchToken.NOW).open();
  }

  private PollingWatch open() {
    accept(store.await(store.ask(request(Duration.ZERO))));
    return this;
  }

  @Override
  public @Nullable WatchAnswer lastAnswer() {
    return lastAnswer;
  }

  @Override
  public HeardShards followShards() {
    var probe = new Request.Revalidate(keyspace, List.of(range), Bytes.EMPTY);
    shards = new HeardShards(platform.clock(), () -> store.probe(probe, PROBE_TIMEOUT));
    return shards;
  }

  /**
   * Returns a function that opens a watch of any range at this watch's current position, without a
   * request. Any thread may use it, even after this watch is closed.
   */
  public Function<KeyRange, Watch> continuation() {
    WatchToken from = fetchedUpTo;
    return other ->
        new PollingWatch(store, platform, keyspace, other, previous, withExpiries, from);
  }

  private Request.Watch request(Duration wait) {
    Bytes token = fetchedUpTo.encode();
    return new Request.Watch(keyspace, range, token, previous, (int) wait.toMillis(), withExpiries);
  }

  /** Buffers the changes in the response to the last poll. */
  void accept(Response.Changes response) {
    lastAnswer = new WatchAnswer(platform.clock(), response.nowMillis());
    // Computed first, so that running out of memory cannot make the next poll repeat changes.
    WatchToken reached = fetchedUpTo.after(response);
    buffer.addAll(fetchedUpTo.changesIn(response));
    fetchedUpTo = reached;
    failures = 0;
    deliveredUpTo = buffer.isEmpty() ? fetchedUpTo : deliveredUpTo;
    if (shards != null) {
      shards.record(sentNanos, reached);
    }
  }

  @Override
  public boolean hasBuffered() {
    return !buffer.isEmpty();
  }

  /** Removes and returns the next buffered change, or null if the buffer is empty. */
  @Nullable Change poll() {
    Change next = buffer.poll();
    last = buffer.isEmpty() ? null : next;
    deliveredUpTo = buffer.isEmpty() ? fetchedUpTo : deliveredUpTo;
    return next;
  }

  @Override
  public Optional<Change> next(Duration timeout) {
    return await(timeout) ? Optional.ofNullable(poll()) : Optional.empty();
  }

  /** Waits until a change is buffered, without consuming it. Returns false on timeout or close. */
  private boolean await(Duration time) {
    long end = platform.clock().nanos() + Arguments.nanos(time);
    KvException lastFailure = null;
    boolean hasPolled = false;
    while (!closed) {
      if (!buffer.isEmpty()) {
        return true;
      }
      long left = end - platform.clock().nanos();
      if (left <= 0 && hasPolled) {
        if (lastFailure != null) {
          throw lastFailure;
        }
        return false;
      }
      hasPolled = true;
      try {
        accept(store.await(sendPoll(Duration.ofNanos(Math.max(0, left)))));
        lastFailure = null;
      } catch (CancellationException e) {
        // Only close() cancels a poll.
        return false;
      } catch (KvException e) {
        if (closed) {
          return false;
        }
        Duration backoff = pauseAfter(e);
        lastFailure = e;
        left = end - platform.clock().nanos();
        store.pause(backoff.toNanos() < left ? backoff : Duration.ofNanos(Math.max(1, left)));
      }
    }
    return false;
  }

  private boolean awaitOrRetry() {
    try {
      return await(MAX_WAIT);
    } catch (KvException e) {
      if (e.code().isRetryable()) {
        return false;
      }
      throw e;
    }
  }

  /** Sends a poll for the next changes. */
  CompletableFuture<Response.Changes> sendPoll(Duration time) {
    Duration wait = time.compareTo(MAX_WAIT) < 0 ? time : MAX_WAIT;
    sentNanos = platform.clock().nanos();
    CompletableFuture<Response.Changes> next = store.ask(request(wait));
    pendingPoll = next;
    if (closed) {
      next.cancel(true);
    }
    return next;
  }

  /** Returns the backoff before retrying a failed poll, or rethrows a failure that is permanent. */
  Duration pauseAfter(KvException failure) {
    if (!failure.code().isRetryable()) {
      throw failure;
    }
    return WatchPoll.pause(platform, ++failures);
  }

  @Override
  public String token() {
    Change change = last;
    return change == null ? deliveredUpTo.text() : change.token();
  }

  @Override
  public Iterator<Change> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        boolean isAvailable = false;
        while (!isAvailable && !closed) {
          isAvailable = awaitOrRetry();
        }
        return isAvailable;
      }

      @Override
      public Change next() {
        Change change = hasNext() ? poll() : null;
        if (change == null) {
          throw new NoSuchElementException("the watch is closed");
        }
        return change;
      }
    };
  }

  @Override
  public void subscribe(Flow.Subscriber<? super Change> subscriber) {
    WatchSubscription created = new WatchSubscription(this, subscriber, platform.scheduler());
    boolean isFirst;
    synchronized (this) {
      isFirst = subscription == null;
      subscription = isFirst ? created : subscription;
    }
    if (isFirst) {
      created.begin();
    } else {
      WatchSubscription.reject(subscriber);
    }
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    CompletableFuture<Response.Changes> open = pendingPoll;
    if (open != null) {
      open.cancel(true);
    }
    WatchSubscription subscribed = subscription;
    if (subscribed != null) {
      subscribed.wake();
    }
  }
}
