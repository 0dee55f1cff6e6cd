package dev.quoin.kv.tck.transport;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Transports with defects in pipelining, deadlines, cancellation and streams. */
final class CallMutants {
  private static final long HOUR_NANOS = 3_600_000_000_000L;

  private CallMutants() {}

  static List<WireMutant> all() {
    Class<?> pipelines = TransportTck.Pipelines.class;
    Class<?> deadlines = TransportTck.Deadlines.class;
    Class<?> cancellations = TransportTck.Cancellations.class;
    Class<?> streams = TransportTck.Streams.class;
    return List.of(
        WireMutant.handler(
            "two responses are swapped",
            pipelines,
            "aThousandInFlightCallsMayCompleteInAnyOrder",
            Swapping::new),
        WireMutant.connection(
            "two requests are reordered",
            pipelines,
            "requestsOfOneThreadArriveInTheirOrder",
            Reordering::new),
        WireMutant.connection(
            "in-flight calls are not counted",
            pipelines,
            "aThousandInFlightCallsMayCompleteInAnyOrder",
            inner ->
                new Forwarding.ClientConnection(inner) {
                  @Override
                  public int callsUnderWay() {
                    return 0;
                  }
                }),
        WireMutant.calls(
            "a call blocks and delivers its response on the calling thread",
            pipelines,
            "aResponseIsNotDeliveredOnTheCallingThread",
            CallMutants::waitForAnswer),
        WireMutant.calls(
            "deadlines are ignored",
            deadlines,
            "aReadWithoutAResponseFailsAtItsDeadline",
            (inner, context, request, listener) ->
                inner.call(extendDeadline(context), request, listener)),
        WireMutant.calls(
            "an expired deadline is extended",
            deadlines,
            "aCallPastItsDeadlineFailsWithoutReachingTheServer",
            (inner, context, request, listener) ->
                inner.call(
                    context.remainingNanos(Platform.system().clock().nanos()) > 0
                        ? context
                        : extendDeadline(context),
                    request,
                    listener)),
        WireMutant.onFailure(
            "a write is never in doubt",
            deadlines,
            "aWriteWithoutAResponseIsInDoubtAtItsDeadline",
            CallMutants::failAsNotApplied),
        WireMutant.responder(
            "the server does not see a timeout",
            deadlines,
            "aReadWithoutAResponseFailsAtItsDeadline",
            NeverCancelled::new),
        WireMutant.responder(
            "the server does not see a cancellation",
            cancellations,
            "aCancelledReadFailsOnceAndNotifiesTheServer",
            NeverCancelled::new),
        WireMutant.calls(
            "every cancel() reports another failure",
            cancellations,
            "aCancelledReadFailsOnceAndNotifiesTheServer",
            (inner, context, request, listener) ->
                new Forwarding.ClientCall(inner.call(context, request, listener)) {
                  @Override
                  public void cancel() {
                    inner.cancel();
                    listener.failed(KvException.notApplied(ErrorCode.CANCELLED, "cancelled"));
                  }
                }),
        WireMutant.calls(
            "cancel does nothing",
            cancellations,
            "aCancelledWriteFailsWithOutcomeInDoubt",
            (inner, context, request, listener) ->
                new Forwarding.ClientCall(inner.call(context, request, listener)) {
                  @Override
                  public void cancel() {}
                }),
        WireMutant.onFailure(
            "a cancelled write is reported as NOT_APPLIED",
            TransportTck.Outcomes.class,
            "clientNeverMisreportsWhetherAWriteWasAppliedWhenCallsAreCancelled",
            CallMutants::failAsNotApplied),
        WireMutant.connection(
            "cancelling one call cancels all calls",
            cancellations,
            "cancellingACallDoesNotAffectOtherCalls",
            CancellingAll::new),
        WireMutant.calls(
            "the client's demand is ignored",
            streams,
            "streamDeliveryRespectsDemandEvenIfTheServerIgnoresIt",
            (inner, context, request, listener) -> {
              Call call = inner.call(context, request, listener);
              call.request(1_000);
              return call;
            }),
        WireMutant.responder(
            "isReady() is always true",
            streams,
            "aSlowReaderAppliesBackpressure",
            inner ->
                new Forwarding.ServerResponder(inner) {
                  @Override
                  public boolean isReady() {
                    return true;
                  }
                }),
        WireMutant.responder(
            "onReady never runs",
            streams,
            "pagesRequestedOneByOneArriveInOrder",
            inner ->
                new Forwarding.ServerResponder(inner) {
                  @Override
                  public void onReady(Runnable task) {}
                }),
        WireMutant.responder(
            "onReady does not run on cancellation",
            streams,
            "serverReadyCallbackRunsWhenABackpressuredStreamIsCancelled",
            inner ->
                new Forwarding.ServerResponder(inner) {
                  @Override
                  public void onReady(Runnable task) {
                    inner.onReady(() -> {
                      if (!inner.isCancelled()) {
                        task.run();
                      }
                    });
                  }
                }),
        WireMutant.responder(
            "a failed stream completes normally",
            streams,
            "aStreamDeliversEarlierPagesBeforeAMidStreamFailure",
            inner ->
                new Forwarding.ServerResponder(inner) {
                  @Override
                  public void fail(KvException failure) {
                    inner.answer(new Response.Page(List.of(), false), true);
                  }
                }),
        WireMutant.callback(
            "a page is lost",
            streams,
            "allPagesArriveWithUnboundedDemand",
            DropsSecondResponse::new),
        WireMutant.callback(
            "the last page is delivered twice",
            streams,
            "allPagesArriveWithUnboundedDemand",
            inner ->
                new Forwarding.Callback(inner) {
                  @Override
                  public void answered(Response response, boolean last) {
                    inner.answered(response, last);
                    if (last) {
                      inner.answered(response, true);
                    }
                  }
                }));
  }

  private static RequestContext extendDeadline(RequestContext context) {
    return context.withDeadline(context.deadlineNanos() + HOUR_NANOS);
  }

  private static Call waitForAnswer(
      Connection inner, RequestContext context, Request request, AnswerListener listener) {
    CompletableFuture<Response> answer = new CompletableFuture<>();
    Call call =
        inner.call(
            context,
            request,
            new AnswerListener() {
              @Override
              public void answered(Response response, boolean last) {
                answer.complete(response);
              }

              @Override
              public void failed(KvException failure) {
                answer.completeExceptionally(failure);
              }
            });
    listener.answered(answer.join(), true);
    return call;
  }

  /** Swaps the responders of each pair of requests. */
  private static final class Swapping implements RequestHandler {
    private record Waiting(RequestContext context, Request request, Responder responder) {}

    private final RequestHandler inner;
    private @Nullable Waiting waiting;

    Swapping(RequestHandler inner) {
      this.inner = inner;
    }

    @Override
    public void handle(RequestContext context, Request request, Responder responder) {
      Waiting before = waiting;
      if (before == null) {
        waiting = new Waiting(context, request, responder);
        return;
      }
      waiting = null;
      inner.handle(before.context(), before.request(), responder);
      inner.handle(context, request, before.responder());
    }
  }

  /** Sends the fifth request after the sixth. */
  private static final class Reordering extends Forwarding.ClientConnection {
    private int calls;
    private @Nullable Runnable held;

    Reordering(Connection inner) {
      super(inner);
    }

    @Override
    public Call call(RequestContext context, Request request, AnswerListener listener) {
      if (++calls == 5) {
        held = () -> inner.call(context, request, listener);
        return new NoCall();
      }
      Call call = inner.call(context, request, listener);
      if (held != null) {
        held.run();
        held = null;
      }
      return call;
    }
  }

  private static final class NoCall implements Call {
    @Override
    public void request(int answers) {}

    @Override
    public void cancel() {}
  }

  private static void failAsNotApplied(AnswerListener listener, KvException failure) {
    listener.failed(KvException.notApplied(failure.code(), String.valueOf(failure.getMessage())));
  }

  private static final class NeverCancelled extends Forwarding.ServerResponder {
    NeverCancelled(Responder inner) {
      super(inner);
    }

    @Override
    public boolean isCancelled() {
      return false;
    }
  }

  private static final class CancellingAll extends Forwarding.ClientConnection {
    private final List<Call> calls = new ArrayList<>();

    CancellingAll(Connection inner) {
      super(inner);
    }

    @Override
    public Call call(RequestContext context, Request request, AnswerListener listener) {
      Call call = inner.call(context, request, listener);
      calls.add(call);
      return new Forwarding.ClientCall(call) {
        @Override
        public void cancel() {
          calls.forEach(Call::cancel);
        }
      };
    }
  }

  private static final class DropsSecondResponse extends Forwarding.Callback {
    private int answers;

    DropsSecondResponse(AnswerListener inner) {
      super(inner);
    }

    @Override
    public void answered(Response response, boolean last) {
      if (++answers != 2 || last) {
        inner.answered(response, last);
      }
    }
  }
}
