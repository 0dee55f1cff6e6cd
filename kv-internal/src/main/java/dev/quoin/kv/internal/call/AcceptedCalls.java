package dev.quoin.kv.internal.call;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Callbacks;
import dev.quoin.kv.internal.wire.RequestKeys;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.BoundedExecutor;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls that a client or an embedded store has accepted and not finished. It bounds the memory
 * that they hold, and lets {@code close} wait for them. Thread-safe.
 */
public final class AcceptedCalls {
  /** The size of a call that is never rejected for its memory, such as one that blocks a thread. */
  public static final long EXEMPT = 1;

  /** The approximate size of a waiting call with its future and timer, without keys and values. */
  public static final int CALL_BYTES = 640;

  /** The approximate size of the objects around each key of a batch. */
  private static final int KEY_BYTES = 96;

  /** High, because a transaction function may block until another has run. */
  private static final int MAX_TRANSACTION_THREADS = 1024;

  private final String owner;
  private final boolean limitsBytes;
  private final int maxWaiting;
  private final Platform platform;
  private final Callbacks callbacks;
  private final LargeResults largeResults;
  private final WriteResults writeResults;
  private final SharedValues shared = new SharedValues();
  private final Executor transactions;

  /** Zero exactly if no call is unfinished, because every call has a positive size. */
  private final AtomicLong heldBytes = new AtomicLong();

  private final CompletableFuture<Boolean> finished = new CompletableFuture<>();

  private final ScopedValue<Boolean> inAcceptedCall = ScopedValue.newInstance();

  private final Queue<Runnable> deferred = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isDeferring = new AtomicBoolean();
  private volatile boolean closing;

  /**
   * Creates an instance without calls.
   *
   * @param owner "client" or "store", for error messages
   * @param limitsBytes false if the application has limited the number of calls instead
   */
  public AcceptedCalls(String owner, boolean limitsBytes, Platform platform) {
    this(owner, limitsBytes, 0, AcceptedCalls::defaultWriteResultBytes, platform);
  }

  /**
   * Creates an instance without calls.
   *
   * <p>By default, a new call is rejected once the unfinished ones hold their share of the memory
   * budget. An application that limits the number of calls instead has turned that off. Its limit
   * does not count the calls that wait for room for their results, so the limit on bytes returns
   * while too many of those wait.
   *
   * @param limitsBytes false if the application has limited the number of calls
   * @param maxWaiting how many calls may then wait for room before the limit on bytes returns
   * @param writeResultBytes the room for the values that writes return. Only the simulation sets
   *     another than {@link #defaultWriteResultBytes}
   */
  public AcceptedCalls(
      String owner,
      boolean limitsBytes,
      int maxWaiting,
      LongSupplier writeResultBytes,
      Platform platform) {
    this.owner = owner;
    this.limitsBytes = limitsBytes;
    this.maxWaiting = maxWaiting;
    this.platform = platform;
    this.callbacks = new Callbacks(platform);
    this.largeResults = new LargeResults(callbacks, platform.scheduler());
    this.writeResults =
        new WriteResults(writeResultBytes, platform.clock(), platform.scheduler()::schedule);
    this.transactions =
        new BoundedExecutor(platform.scheduler()::executeBlocking, MAX_TRANSACTION_THREADS);
  }

  /** Returns the share of the memory budget for the values that writes return. */
  public static long defaultWriteResultBytes() {
    return Share.WRITE_RESULTS.of(ProcessMemory.limitBytes());
  }

  /** Returns the heap that a call holds while it waits. */
  public static long bytesOf(Request request) {
    return CALL_BYTES + request.bytes() + (long) KEY_BYTES * RequestKeys.count(request);
  }

  /** Returns the executor that completes the futures of asynchronous calls. */
  public Callbacks callbacks() {
    return callbacks;
  }

  public LargeResults largeResults() {
    return largeResults;
  }

  public WriteResults writeResults() {
    return writeResults;
  }

  /** Returns the number of calls that wait for room for their results. */
  public int waitingForRoom() {
    return largeResults.waiting() + writeResults.waiting();
  }

  /** Queues the completion of a write, whose result takes up its room until it begins to run. */
  public void complete(WriteResults.WriteRoom room, Runnable completion, long resultBytes) {
    room.settle(resultBytes);
    callbacks.execute(() -> {
      try {
        room.release();
      } finally {
        completion.run();
      }
    });
    // A small result has made room, however long it waits for its continuation.
    writeResults.admit();
  }

  /** Accepts a call and returns null, or returns why not. Follow with {@link #finish(long)}. */
  public @Nullable KvException accept(long bytes) {
    return accept(bytes, List.of());
  }

  /** Accepts a call whose {@code bytes} include {@code values}, which other calls may hold too. */
  public @Nullable KvException accept(long bytes, List<Bytes> values) {
    long before = heldBytes.getAndAdd(bytes - shared.hold(values));
    if (isClosed()) {
      finish(bytes, values);
      return closed();
    }
    long limit = Share.ASYNC_CALLS.of(ProcessMemory.limitBytes());
    // The bulkhead does not count the calls that wait for room for their results.
    if (bytes != EXEMPT && before >= limit && (limitsBytes || waitingForRoom() > maxWaiting)) {
      finish(bytes, values);
      return KvException.notApplied(
          ErrorCode.OVERLOADED,
          "unfinished asynchronous calls hold "
              + limit
              + " bytes; wait for some to complete before starting more");
    }
    return null;
  }

  /** Ends a call, before its continuations run. */
  public void finish(long bytes) {
    finish(bytes, List.of());
  }

  /** Ends a call that was accepted with values. */
  public void finish(long bytes, List<Bytes> values) {
    if (heldBytes.addAndGet(shared.release(values) - bytes) == 0 && closing) {
      // Behind the results, so that their futures complete first.
      callbacks.execute(() -> finished.complete(true));
    }
  }

  /** Runs a short task after at most a millisecond. Any number of tasks share one timer. */
  public void defer(Runnable task) {
    deferred.add(task);
    if (isDeferring.compareAndSet(false, true)) {
      try {
        platform.scheduler().schedule(this::runDeferred, Duration.ofMillis(1));
      } catch (OutOfMemoryError e) {
        isDeferring.set(false);
        throw e;
      }
    }
  }

  private void runDeferred() {
    isDeferring.set(false);
    for (int left = deferred.size(); left > 0; left--) {
      Runnable task = deferred.poll();
      if (task != null) {
        task.run();
      }
    }
  }

  /** Throws {@code CLOSED} if this thread may start no more calls. */
  public void checkOpen() {
    if (isClosed()) {
      throw closed();
    }
  }

  private boolean isClosed() {
    return closing && !inAcceptedCall.isBound();
  }

  private KvException closed() {
    return KvException.notApplied(ErrorCode.CLOSED, "the " + owner + " is closed");
  }

  /** Runs a step of an accepted call, which may start calls even while the owner closes. */
  public <T extends @Nullable Object> T continueWith(Supplier<T> step) {
    return ScopedValue.where(inAcceptedCall, true).call(step::get);
  }

  /**
   * Runs a transaction on a background thread, and passes it what is left of the timeout.
   *
   * @param maxWaitNanos how long it may wait for a thread; at most the timeout
   */
  public <T extends @Nullable Object> CompletableFuture<T> transactAsync(
      Duration timeout, long maxWaitNanos, Function<Duration, T> transaction) {
    KvException refusal = callbacks.checkRoom();
    refusal = refusal != null ? refusal : accept(CALL_BYTES);
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    CompletableFuture<T> future = new CompletableFuture<>();
    long startNanos = platform.clock().nanos();
    try {
      transactions.execute(() -> run(transaction, startNanos, timeout, maxWaitNanos, future));
    } catch (RuntimeException | Error noThread) {
      finish(CALL_BYTES);
      throw noThread;
    }
    return future;
  }

  private <T extends @Nullable Object> void run(
      Function<Duration, T> transaction,
      long startNanos,
      Duration timeout,
      long maxWaitNanos,
      CompletableFuture<T> future) {
    try {
      long waitedNanos = platform.clock().nanos() - startNanos;
      long leftNanos = Arguments.nanos(timeout) - waitedNanos;
      if (waitedNanos >= maxWaitNanos) {
        throw KvException.notApplied(
            ErrorCode.DEADLINE_EXCEEDED,
            "the transaction ran out of time while waiting for a thread; start fewer at a time");
      }
      if (!future.isDone()) {
        T result = continueWith(() -> transaction.apply(Duration.ofNanos(leftNanos)));
        callbacks.execute(() -> future.complete(result));
      }
    } catch (Throwable e) {
      // Other JVM languages throw checked exceptions without declaring them.
      callbacks.execute(() -> future.completeExceptionally(e));
    } finally {
      finish(CALL_BYTES);
    }
  }

  /**
   * Rejects new calls, and waits for the accepted ones. An interrupt ends the wait early, and the
   * interrupt status is preserved.
   */
  public void close(Duration timeout) {
    closing = true;
    // A transaction function that closes its store would wait for itself.
    if (heldBytes.get() == 0 || inAcceptedCall.isBound()) {
      return;
    }
    long nanos = Arguments.nanos(timeout);
    Scheduler.Cancellable timer =
        platform.scheduler().schedule(() -> finished.complete(false), Duration.ofNanos(nanos));
    try {
      // The timer is not enough, because this thread may be the one that advances a test's clock.
      var _ = platform.scheduler().awaitNanos(finished, nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      timer.cancel();
    }
  }
}
