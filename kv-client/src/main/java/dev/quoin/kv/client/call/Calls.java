package dev.quoin.kv.client.call;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.internal.call.AcceptedCalls;
import dev.quoin.kv.internal.store.CallObserver;
import dev.quoin.kv.internal.store.Decoder;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Starts calls at the head of the interceptor chain and returns their results as futures. */
public final class Calls {
  /** The executor for blocking calls, whose futures have no dependent actions to run. */
  public static final Executor DIRECT = Runnable::run;

  /**
   * How often a waiting thread checks its call once the deadline is near. Checks before that would
   * take all CPU time if very many threads wait.
   */
  private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

  private final Interceptor first;
  private final ObservedCalls observed;
  private final Platform platform;
  private final CallTracer callTracer;
  private final Executor callbacks;
  private final AcceptedCalls accepted;
  private final ClientListener listener;
  private final Handover handover;

  private Calls(
      Interceptor first,
      ObservedCalls observed,
      Platform platform,
      CallTracer callTracer,
      Executor callbacks,
      AcceptedCalls accepted,
      ClientListener listener,
      Handover handover) {
    this.handover = handover;
    this.accepted = accepted;
    this.listener = listener;
    this.observed = observed;
    this.first = first;
    this.platform = platform;
    this.callTracer = callTracer;
    this.callbacks = callbacks;
  }

  /** Returns an instance for blocking calls. The listener learns of the calls that it rejects. */
  public static Calls of(
      Interceptor first,
      Platform platform,
      CallTracer callTracer,
      AcceptedCalls accepted,
      ClientListener listener) {
    ObservedCalls observed = new ObservedCalls(first);
    return new Calls(
        observed,
        observed,
        platform,
        callTracer,
        DIRECT,
        accepted,
        listener,
        new Handover(platform.scheduler()));
  }

  public AcceptedCalls accepted() {
    return accepted;
  }

  /** Implements {@link dev.quoin.kv.internal.store.Store#observe}. */
  public Runnable observe(CallObserver observer) {
    return observed.add(observer);
  }

  /** Returns a copy for asynchronous calls. */
  public Calls async() {
    return new Calls(
        first, observed, platform, callTracer, accepted.callbacks(), accepted, listener, handover);
  }

  /** Returns a copy whose calls are {@linkplain RequestContext#isValidated validated} reads. */
  public Calls validated() {
    Interceptor flagging =
        (context, request, reply) -> first.call(context.withValidated(true), request, reply);
    return new Calls(
        flagging, observed, platform, callTracer, callbacks, accepted, listener, handover);
  }

  /** Returns a copy whose calls carry a read token, unless a router replaces it with its own. */
  public Calls withReadToken(Bytes token) {
    Interceptor adding =
        (context, request, reply) -> first.call(context.withRoute(0, token), request, reply);
    return new Calls(
        adding, observed, platform, callTracer, callbacks, accepted, listener, handover);
  }

  /** Returns a future for a call that has not started. */
  <T> CallFuture<T> future(Function<Response, T> decoder) {
    return new CallFuture<>(decoder, callbacks);
  }

  /** Returns a copy for blocking calls that go through {@code chain} instead. */
  public Calls via(Interceptor chain) {
    return new Calls(chain, observed, platform, callTracer, DIRECT, accepted, listener, handover);
  }

  /** Starts a call whose response must be an instance of {@code kind}. */
  public <R extends Response, T> CallFuture<T> call(
      long timeoutNanos, Request request, Class<R> kind, Function<R, T> decoder) {
    return call(
        timeoutNanos, request, response -> decoder.apply(Decoder.as(kind, response, request)));
  }

  /** Starts a call that can have several types of response. */
  public <T> CallFuture<T> call(long timeoutNanos, Request request, Function<Response, T> decoder) {
    return call(first, timeoutNanos, request, decoder);
  }

  /** Starts a compound call, which {@code chain} splits into several requests. */
  @SuppressWarnings("ReferenceEquality") // The defaults are single instances.
  public <T> CallFuture<T> call(
      Interceptor chain, long timeoutNanos, Request request, Function<Response, T> decoder) {
    Clock clock = platform.clock();
    RequestContext context = RequestContext.until(clock.nanos() + timeoutNanos);
    CallFuture<T> future = future(decoder);
    future.setDeadline(clock, context.deadlineNanos(), request);
    KvException refusal = future.admit(accepted, request);
    if (refusal != null) {
      listener.called(Verbs.of(request), refusal.code(), 0);
      return CallFuture.refused(refusal);
    }
    if (callbacks != DIRECT
        && listener != ClientListener.NONE
        && chain == first
        && !request.type().isLongPoll()) {
      future.reportTo(new CallReport(listener, request, clock));
    }
    boolean mayHandOver = callbacks == DIRECT && Thread.currentThread().isVirtual();
    Interceptor entrance =
        mayHandOver ? future.countedBy(handover).before(chain) : future.reserving(chain, request);
    return future.start(reply -> callTracer.call(entrance, context, request, reply));
  }

  /** Sends one request of a compound call, without a span of its own. */
  public Pending call(RequestContext context, Request request, Reply reply) {
    return first.call(context, request, reply);
  }

  /** Sleeps for {@code time}, as measured by the scheduler. */
  public void pause(Duration time) {
    CallFuture<Response> timer = future(response -> response);
    platform.scheduler().schedule(() -> timer.complete(Response.Done.INSTANCE), time);
    await(timer);
  }

  /**
   * Waits for a call to complete. An interrupt cancels the call, which then completes promptly, and
   * the interrupt status is preserved. {@link Bulkhead} guarantees completion even if the
   * transport's threads are blocked. An {@link OutOfMemoryError} on another thread can still lose
   * the result, so this thread ends a call that is overdue at two checks in a row.
   *
   * @throws KvException the call's failure; {@code CANCELLED} after an interrupt, unless the
   *     response arrived first
   */
  public <T> T await(CallFuture<T> result) {
    return await(result, true);
  }

  /** Like {@link #await}, but an interrupt ends only the wait, and the call continues. */
  public <T> T awaitWithoutCancelling(CallFuture<T> result) {
    return await(result, false);
  }

  private <T> T await(CallFuture<T> result, boolean cancels) {
    boolean interrupted = false;
    result.countBlocked(1);
    try {
      while (!awaitEnd(result)) {
        interrupted = true;
        if (!cancels) {
          throw KvException.notApplied(ErrorCode.CANCELLED, "the calling thread was interrupted");
        }
        result.abort();
      }
      if (result.state() == Future.State.FAILED) {
        throw rethrown(result.exceptionNow(), interrupted);
      }
      return result.join();
    } finally {
      result.countBlocked(-1);
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Returns false if the thread was interrupted before the call had ended. */
  private boolean awaitEnd(CallFuture<?> call) {
    boolean wasOverdue = false;
    try {
      while (!platform.scheduler().awaitNanos(call, Math.max(call.nanosLeft(), CHECK_NANOS))) {
        if (wasOverdue) {
          call.abandon();
        }
        wasOverdue = call.nanosLeft() < 0;
      }
      return true;
    } catch (InterruptedException e) {
      return false;
    }
  }

  /** Wraps a failure from an I/O thread so that it has the stack trace of the waiting thread. */
  private static RuntimeException rethrown(Throwable cause, boolean interrupted) {
    if (cause instanceof KvException failure) {
      String message =
          failure.code() == ErrorCode.CANCELLED
                  && (interrupted || Thread.currentThread().isInterrupted())
              ? "the calling thread was interrupted: " + failure.getMessage()
              : String.valueOf(failure.getMessage());
      return new KvException(failure.code(), failure.outcome(), message, failure);
    }
    if (cause instanceof Error error) {
      throw error;
    }
    return new IllegalStateException("the call failed unexpectedly: " + cause, cause);
  }
}
