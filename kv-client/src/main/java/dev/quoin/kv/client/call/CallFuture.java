package dev.quoin.kv.client.call;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.call.AcceptedCalls;
import dev.quoin.kv.internal.call.LargeResults;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.internal.call.SharedValues;
import dev.quoin.kv.internal.call.WorkStart;
import dev.quoin.kv.internal.call.WriteResults;
import dev.quoin.kv.internal.concurrent.Callbacks;
import dev.quoin.kv.internal.wire.ResponseSize;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The future result of a call, decoded from the node's response. Cancelling the future cancels the
 * call, but the node may still execute it.
 *
 * <p>The future is completed on the callback executor, so that the application's dependent actions
 * never run on an I/O thread. While the queue of that executor is full, new calls fail with {@code
 * OVERLOADED}. A read with a large result {@linkplain LargeResults waits for room} and is repeated.
 * A write that returns values {@linkplain WriteResults waits} before it is sent.
 */
@SuppressWarnings("ReferenceEquality") // DIRECT is a single instance.
public final class CallFuture<T> extends CompletableFuture<T> implements Reply {
  /** The approximate size of an exception with its stack trace. */
  private static final int FAILURE_BYTES = 1 << 10;

  private static final long NO_WORK = Long.MIN_VALUE;

  private final StagedCall call = new StagedCall();
  private final Function<Response, T> decoder;
  private final Executor callbacks;
  private final Thread caller = Thread.currentThread();
  private final long workStartNanos = WorkStart.orElse(NO_WORK);

  /** Set before the call starts, if a virtual thread may wait for it. */
  private @Nullable Handover handover;

  /**
   * The calling thread, until {@link #start} returns. It may complete the future directly, because
   * no dependent actions exist yet.
   */
  private @Nullable Thread startingThread = caller;

  // Set before the call starts. Null if the call has no deadline.
  private @Nullable Clock clock;
  private long deadlineNanos;
  private boolean isRead;

  private @Nullable AcceptedCalls accepted;

  /** Positive while the client counts this call as unfinished. */
  private long acceptedBytes;

  private List<Bytes> acceptedValues = List.of();

  /** Sends the request. Null for a write, which is never repeated here. */
  private @Nullable Function<Reply, Pending> reader;

  /** Set before a read is repeated. */
  private volatile LargeResults.@Nullable ReadRoom readRoom;

  /** Set before the call starts, if it is an asynchronous write that returns values. */
  private WriteResults.@Nullable WriteRoom writeRoom;

  /** Set before the call starts, if it {@linkplain #reportsItself reports itself}. */
  private @Nullable CallReport report;

  /**
   * Creates the future of a call that has not started.
   *
   * @param decoder converts the response to the result, or throws the {@link KvException} that the
   *     response represents
   * @param callbacks completes the future, and therefore runs its dependent actions
   */
  public CallFuture(Function<Response, T> decoder, Executor callbacks) {
    this.decoder = decoder;
    this.callbacks = callbacks;
  }

  /** Returns a failed future for a call that was rejected before it started. */
  public static <T> CallFuture<T> refused(KvException failure) {
    CallFuture<T> refused =
        new CallFuture<>(
            response -> {
              throw failure;
            },
            Runnable::run);
    refused.failed(failure);
    return refused;
  }

  /** Counts the call until it ends and returns null, or returns why it must not start. */
  @Nullable KvException admit(AcceptedCalls calls, Request request) {
    long bytes =
        callbacks == Calls.DIRECT || request.isOfLease()
            ? AcceptedCalls.EXEMPT
            : AcceptedCalls.bytesOf(request);
    List<Bytes> values = bytes == AcceptedCalls.EXEMPT ? List.of() : SharedValues.of(request);
    KvException refusal = checkRoom();
    refusal = refusal != null ? refusal : calls.accept(bytes, values);
    if (refusal == null) {
      accepted = calls;
      acceptedBytes = bytes;
      acceptedValues = values;
    }
    if (request.type().isLongPoll()) {
      // Closing the client must not wait for the next change.
      finish();
    }
    return refusal;
  }

  /** Returns the chain for an admitted call, behind a wait if the call needs room first. */
  Interceptor reserving(Interceptor chain, Request request) {
    if (accepted == null || callbacks == Calls.DIRECT || !WriteResults.appliesTo(request)) {
      return chain;
    }
    writeRoom = accepted.writeResults().newRoom();
    return new ReservingWrite(writeRoom, chain, Objects.requireNonNull(clock));
  }

  /** Makes the waits for this call count towards a crowd, and returns the argument. */
  Handover countedBy(Handover crowd) {
    handover = crowd;
    return crowd;
  }

  void countBlocked(int change) {
    if (handover != null) {
      handover.countBlocked(change);
    }
  }

  @Override
  public long beganNanos(long nowNanos) {
    return workStartNanos == NO_WORK ? nowNanos : workStartNanos;
  }

  void reportTo(CallReport own) {
    report = own;
  }

  @Override
  public boolean reportsItself() {
    return report != null;
  }

  private void reportAnswer(Response response) {
    if (report != null) {
      report.answered(response);
    }
  }

  private void finish() {
    long bytes;
    synchronized (call) {
      bytes = acceptedBytes;
      acceptedBytes = 0;
    }
    if (accepted != null && bytes > 0) {
      accepted.finish(bytes, acceptedValues);
    }
  }

  /**
   * Starts the call; must be called only once. A blocking call fails with {@code CANCELLED} without
   * being sent if the thread is already interrupted.
   */
  public CallFuture<T> start(Function<Reply, Pending> sender) {
    reader = isRead ? sender : null;
    if (callbacks == Calls.DIRECT && Thread.currentThread().isInterrupted()) {
      failed(KvException.notApplied(ErrorCode.CANCELLED, "the call was not sent"));
    } else {
      try {
        call.attach(call.nextStage(), sender.apply(this));
      } catch (RuntimeException | Error e) {
        releaseWriteRoom();
        finish();
        throw e;
      }
    }
    startingThread = null;
    return this;
  }

  private @Nullable KvException checkRoom() {
    return callbacks instanceof Callbacks queue ? queue.checkRoom() : null;
  }

  @Override
  public Thread caller() {
    return caller;
  }

  /**
   * Decodes a response, and decides where its result waits for the callback executor. A response is
   * <em>immediate</em> if it arrives on the calling thread, before {@link #start} returns. The
   * first case that applies decides:
   *
   * <pre>
   * Case                                          The result
   * A write with a WriteRoom, unless immediate    is queued, and counts in that room
   * Immediate, small, not counted by the client,  goes to end(), which never drops it
   *   or that of a write or a repeated read
   * LargeResults has room for it                  is queued, and counts there
   * Otherwise                                     is dropped; the read waits, and is repeated
   * </pre>
   *
   * <p>The result of a blocking call counts as small, because it is never queued.
   */
  @Override
  public void answered(Response response) {
    long bytes = callbacks == Calls.DIRECT ? 0 : ResponseSize.heapBytes(response);
    T result;
    try {
      result = decoder.apply(response);
    } catch (KvException e) {
      reportAnswer(response);
      failed(e);
      return;
    } catch (RuntimeException e) {
      failed(
          new KvException(
              ErrorCode.INTERNAL, Outcome.IN_DOUBT, "cannot decode the response: " + e, e));
      return;
    }
    Runnable completion = () -> complete(result);
    AcceptedCalls calls = accepted;
    boolean mayWait =
        reader != null && readRoom == null && Thread.currentThread() != startingThread;

    if (calls != null && writeRoom != null && Thread.currentThread() != startingThread) {
      reportAnswer(response);
      calls.complete(writeRoom, completion, bytes);
      finish();
    } else if (calls == null || !mayWait || bytes <= LargeResults.MAX_SMALL_BYTES) {
      reportAnswer(response);
      end(completion, bytes);
    } else if (calls.largeResults().tryHold(bytes, valuesOf(response))) {
      reportAnswer(response);
      calls.largeResults().queue(completion, bytes, valuesOf(response));
      finish();
    } else {
      long leftNanos = deadlineNanos - Objects.requireNonNull(clock).nanos();
      calls.largeResults().await(bytes, leftNanos, this::repeat, this::failed);
    }
  }

  /** The gets of one key that were sent in one batch share its value. */
  private static List<Bytes> valuesOf(Response response) {
    Entry entry = response instanceof Response.Found found ? found.entry() : null;
    return entry == null ? List.of() : SharedValues.of(entry.value());
  }

  private void repeat(LargeResults.ReadRoom granted) {
    readRoom = granted;
    if (isDone()) {
      failed(
          KvException.notApplied(
              ErrorCode.CANCELLED, "the call was cancelled while waiting for room for its result"));
      return;
    }
    try {
      call.attach(call.nextStage(), Objects.requireNonNull(reader).apply(this));
    } catch (RuntimeException | Error e) {
      end(() -> completeExceptionally(e), FAILURE_BYTES);
    }
  }

  @Override
  public void failed(KvException failure) {
    if (report != null) {
      report.failed(failure);
    }
    AcceptedCalls calls = accepted;
    if (calls != null
        && callbacks != Calls.DIRECT
        && Thread.currentThread() == startingThread
        && failure.code() == ErrorCode.UNAVAILABLE) {
      // A continuation that retries during an outage would otherwise overflow the stack.
      calls.defer(() -> failed(failure));
    } else {
      end(() -> completeExceptionally(failure), FAILURE_BYTES);
    }
  }

  private void releaseWriteRoom() {
    if (writeRoom != null) {
      writeRoom.release();
    }
  }

  private void end(Runnable completion, long bytes) {
    releaseWriteRoom();
    LargeResults.ReadRoom reserved = readRoom;
    if (reserved != null) {
      reserved.complete(completion);
    } else if (Thread.currentThread() == startingThread) {
      completion.run();
    } else if (callbacks instanceof Callbacks queue) {
      queue.execute(completion, bytes);
    } else {
      callbacks.execute(completion);
    }
    finish();
  }

  /** Lets the thread that waits for this call enforce its deadline. */
  void setDeadline(Clock source, long nanos, Request request) {
    clock = source;
    deadlineNanos = nanos;
    isRead = !request.isWrite();
  }

  /** Returns the time until the deadline, which is negative afterwards, and 0 if there is none. */
  long nanosLeft() {
    return clock == null ? 0 : deadlineNanos - clock.nanos();
  }

  /** Fails this future without the help of another thread, and cancels what is left of the call. */
  void abandon() {
    completeExceptionally(
        new KvException(
            ErrorCode.DEADLINE_EXCEEDED,
            Outcomes.ifUnknown(!isRead),
            "the deadline passed and the client did not end the call;"
                + " the process is overloaded, or its heap was full"));
    finish();
    call.cancel();
  }

  /** Cancels the call but not this future, which then reports the call's actual outcome. */
  public void abort() {
    call.cancel();
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    boolean cancelled = super.cancel(mayInterruptIfRunning);
    call.cancel();
    return cancelled;
  }
}
