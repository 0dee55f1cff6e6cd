package dev.quoin.kv.client.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.internal.retry.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The future result of a call, decoded from the node's response. Cancelling the future cancels the
 * call, but the node may still execute it.
 *
 * <p>The future is completed on the callback executor, so that the application's dependent actions
 * never run on an I/O thread.
 */
public final class CallFuture<T> extends CompletableFuture<T> implements Reply {
  private final StagedCall call = new StagedCall();
  private final Function<Response, T> decoder;
  private final Executor callbacks;

  /**
   * The calling thread, until {@link #start} returns. It may complete the future directly, because
   * no dependent actions exist yet.
   */
  private @Nullable Thread startingThread = Thread.currentThread();

  // For the thread that starts the call and waits for it. Null if the call has no deadline.
  private @Nullable Clock clock;
  private long deadlineNanos;
  private boolean isWrite;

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

  /**
   * Starts the call; must be called only once. A blocking call fails with {@code CANCELLED} without
   * being sent if the thread is already interrupted.
   */
  public CallFuture<T> start(Function<Reply, Pending> sender) {
    if (callbacks == Calls.DIRECT && Thread.currentThread().isInterrupted()) {
      failed(KvException.notApplied(ErrorCode.CANCELLED, "the call was not sent"));
    } else {
      call.attach(call.nextStage(), sender.apply(this));
    }
    startingThread = null;
    return this;
  }

  @Override
  public void answered(Response response) {
    T result;
    try {
      result = decoder.apply(response);
    } catch (KvException e) {
      failed(e);
      return;
    } catch (RuntimeException e) {
      failed(
          new KvException(
              ErrorCode.INTERNAL, Outcome.IN_DOUBT, "cannot decode the response: " + e, e));
      return;
    }
    end(() -> complete(result));
  }

  @Override
  public void failed(KvException failure) {
    end(() -> completeExceptionally(failure));
  }

  private void end(Runnable completion) {
    if (Thread.currentThread() == startingThread) {
      completion.run();
    } else {
      callbacks.execute(completion);
    }
  }

  /** Lets the thread that waits for this call enforce its deadline. */
  void setDeadline(Clock source, long nanos, Request request) {
    clock = source;
    deadlineNanos = nanos;
    isWrite = request.isWrite();
  }

  boolean isOverdue() {
    return clock != null && clock.nanos() - deadlineNanos > 0;
  }

  /** Fails this future without the help of another thread, and cancels what is left of the call. */
  void abandon() {
    completeExceptionally(
        new KvException(
            ErrorCode.DEADLINE_EXCEEDED,
            Outcomes.ifUnknown(isWrite),
            "the deadline passed and the client did not end the call;"
                + " the process is overloaded, or its heap was full"));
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
