package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Where calls set out: the first step of their way, with futures in the place of replies. */
final class Calls {
  /** For futures that only their caller sees, who waits: any thread may wake him. */
  static final Executor AT_ONCE = Runnable::run;

  private final Interceptor first;
  private final Clock clock;
  private final Traces traces;
  private final Executor callbacks;

  private Calls(Interceptor first, Clock clock, Traces traces, Executor callbacks) {
    this.first = first;
    this.clock = clock;
    this.traces = traces;
    this.callbacks = callbacks;
  }

  /** Makes one for callers who wait for what they call. */
  Calls(Interceptor first, Clock clock, Traces traces) {
    this(first, clock, traces, AT_ONCE);
  }

  /** Returns the same for callers who are handed the futures, and may hang anything on them. */
  Calls handingOut(Executor toCallbacks) {
    return new Calls(first, clock, traces, toCallbacks);
  }

  /** Returns an end for a call that is not made yet. */
  <T> CallFuture<T> future(Function<Response, T> reader) {
    return new CallFuture<>(reader, callbacks);
  }

  private RequestContext within(long timeoutNanos) {
    return RequestContext.until(clock.nanos() + timeoutNanos);
  }

  /** Returns where calls set out that go another way. */
  Calls by(Interceptor way) {
    return new Calls(way, clock, traces);
  }

  /** Makes a call whose answer is of one kind. */
  <R extends Response, T> CallFuture<T> call(
      long timeoutNanos, Request request, Class<R> kind, Function<R, T> reader) {
    return call(timeoutNanos, request, response -> reader.apply(as(kind, response, request)));
  }

  /** Makes a call. */
  <T> CallFuture<T> call(long timeoutNanos, Request request, Function<Response, T> reader) {
    RequestContext context = within(timeoutNanos);
    return future(reader).of(reply -> traces.call(first, context, request, reply));
  }

  /** Makes a call that consists of several, by a way that makes those. */
  <T> CallFuture<T> call(
      Interceptor way, long timeoutNanos, Request request, Function<Response, T> reader) {
    RequestContext context = within(timeoutNanos);
    return future(reader).of(reply -> traces.call(way, context, request, reply));
  }

  /** Makes one of the calls that a longer one consists of. */
  Pending call(RequestContext context, Request request, Reply reply) {
    return first.call(context, request, reply);
  }

  /** Waits so long; less on an interrupt, as {@link #await}. */
  void pause(Scheduler scheduler, Duration time) {
    CallFuture<Response> over = future(response -> response);
    scheduler.schedule(() -> over.complete(Response.Done.INSTANCE), time);
    await(over);
  }

  /** Returns an answer as what it is to be; throws INTERNAL if it is something else. */
  static <R extends Response> R as(Class<R> kind, Response response, Request request) {
    if (kind.isInstance(response)) {
      return kind.cast(response);
    }
    throw new KvException(
        ErrorCode.INTERNAL,
        request.isWrite() ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED,
        "a node answered %s with %s (expected: %s)"
            .formatted(
                request.getClass().getSimpleName(),
                response.getClass().getSimpleName(),
                kind.getSimpleName()));
  }

  /**
   * Waits for the end of a call. On an interrupt the call is given up, and what became of it is
   * waited for, which takes no time; the thread stays interrupted. Whatever happens to the threads
   * of the transport, {@link Bulkhead} sees to it that there is an end.
   *
   * @throws KvException the call's failure; CANCELLED on an interrupt, unless the call was answered
   *     nevertheless
   */
  static <T> T await(CallFuture<T> answer) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return answer.get();
        } catch (InterruptedException e) {
          interrupted = true;
          answer.giveUp();
        }
      }
    } catch (ExecutionException e) {
      throw rethrown(e.getCause() == null ? e : e.getCause(), interrupted);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** A failure that was made on a thread of the transport, with the stack of who waited for it. */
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
    return new IllegalStateException("a call ended with " + cause, cause);
  }
}
