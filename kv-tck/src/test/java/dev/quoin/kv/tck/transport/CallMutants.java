package dev.quoin.kv.tck.transport;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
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

/** Wires on which calls are mixed up, forgotten, hurried or told wrongly. */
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
            "two answers are swapped",
            pipelines,
            "aThousandInFlightCallsMayCompleteInAnyOrder",
            Swapping::new),
        WireMutant.connection(
            "a request is overtaken",
            pipelines,
            "requestsOfOneThreadArriveInTheirOrder",
            Overtaking::new),
        WireMutant.connection(
            "calls under way are not counted",
            pipelines,
            "aThousandInFlightCallsMayCompleteInAnyOrder",
            inner ->
                new Forwarding.Connected(inner) {
                  @Override
                  public int callsUnderWay() {
                    return 0;
                  }
                }),
        WireMutant.calls(
            "a call waits for its answer and tells it then and there",
            pipelines,
            "aResponseIsNotDeliveredOnTheCallingThread",
            CallMutants::waitForAnswer),
        WireMutant.calls(
            "deadlines are forgotten",
            deadlines,
            "aReadWithoutAResponseFailsAtItsDeadline",
            (inner, context, request, listener) -> inner.call(later(context), request, listener)),
        WireMutant.calls(
            "time that is up begins anew",
            deadlines,
            "aCallPastItsDeadlineFailsWithoutReachingTheServer",
            (inner, context, request, listener) ->
                inner.call(
                    context.remainingNanos(Platform.system().clock().nanos()) > 0
                        ? context
                        : later(context),
                    request,
                    listener)),
        WireMutant.hearing(
            "a write is never in doubt",
            deadlines,
            "aWriteWithoutAResponseIsInDoubtAtItsDeadline",
            NeverInDoubt::new),
        WireMutant.responder(
            "the node is not told that time is up",
            deadlines,
            "aReadWithoutAResponseFailsAtItsDeadline",
            NotTold::new),
        WireMutant.responder(
            "the node is not told that a call was cancelled",
            cancellations,
            "aCancelledReadFailsOnceAndNotifiesTheServer",
            NotTold::new),
        WireMutant.calls(
            "each cancel is told",
            cancellations,
            "aCancelledReadFailsOnceAndNotifiesTheServer",
            (inner, context, request, listener) ->
                new Forwarding.Calling(inner.call(context, request, listener)) {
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
                new Forwarding.Calling(inner.call(context, request, listener)) {
                  @Override
                  public void cancel() {}
                }),
        WireMutant.hearing(
            "a cancelled write is said not to have happened",
            TransportTck.Outcomes.class,
            "reportedWriteOutcomesAreAccurateWhenCallsAreCancelled",
            NeverInDoubt::new),
        WireMutant.connection(
            "cancelling one cancels all",
            cancellations,
            "cancellingACallDoesNotAffectOtherCalls",
            CancellingAll::new),
        WireMutant.calls(
            "credit is ignored",
            streams,
            "streamDeliveryRespectsDemandEvenIfTheServerIgnoresIt",
            (inner, context, request, listener) -> {
              Call call = inner.call(context, request, listener);
              call.request(1_000);
              return call;
            }),
        WireMutant.responder(
            "more may always be sent",
            streams,
            "aSlowReaderAppliesBackpressure",
            inner ->
                new Forwarding.Replying(inner) {
                  @Override
                  public boolean isReady() {
                    return true;
                  }
                }),
        WireMutant.responder(
            "nobody says when more may be sent",
            streams,
            "pagesRequestedOneByOneArriveInOrder",
            inner ->
                new Forwarding.Replying(inner) {
                  @Override
                  public void onReady(Runnable task) {}
                }),
        WireMutant.responder(
            "a stream that waits for room is not told that nobody waits for it",
            streams,
            "onReadyRunsWhenABlockedStreamIsCancelled",
            inner ->
                new Forwarding.Replying(inner) {
                  @Override
                  public void onReady(Runnable task) {
                    inner.onReady(
                        () -> {
                          if (!inner.isCancelled()) {
                            task.run();
                          }
                        });
                  }
                }),
        WireMutant.responder(
            "a stream that fails ends as if all were well",
            streams,
            "aStreamDeliversEarlierPagesBeforeAMidStreamFailure",
            inner ->
                new Forwarding.Replying(inner) {
                  @Override
                  public void fail(KvException failure) {
                    inner.answer(new Response.Page(List.of(), false), true);
                  }
                }),
        WireMutant.hearing(
            "a page is lost", streams, "allPagesArriveWithUnboundedDemand", LosingOne::new),
        WireMutant.hearing(
            "the end of a stream is told twice",
            streams,
            "allPagesArriveWithUnboundedDemand",
            inner ->
                new Forwarding.Hearing(inner) {
                  @Override
                  public void answered(Response response, boolean last) {
                    inner.answered(response, last);
                    if (last) {
                      inner.answered(response, true);
                    }
                  }
                }));
  }

  private static RequestContext later(RequestContext context) {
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

  /** Gives every second request the way back of the one before it. */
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
  private static final class Overtaking extends Forwarding.Connected {
    private int calls;
    private @Nullable Runnable held;

    Overtaking(Connection inner) {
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

  private static final class NeverInDoubt extends Forwarding.Hearing {
    NeverInDoubt(AnswerListener inner) {
      super(inner);
    }

    @Override
    public void failed(KvException failure) {
      inner.failed(
          new KvException(
              failure.code(), Outcome.NOT_APPLIED, String.valueOf(failure.getMessage())));
    }
  }

  private static final class NotTold extends Forwarding.Replying {
    NotTold(Responder inner) {
      super(inner);
    }

    @Override
    public boolean isCancelled() {
      return false;
    }
  }

  private static final class CancellingAll extends Forwarding.Connected {
    private final List<Call> calls = new ArrayList<>();

    CancellingAll(Connection inner) {
      super(inner);
    }

    @Override
    public Call call(RequestContext context, Request request, AnswerListener listener) {
      Call call = inner.call(context, request, listener);
      calls.add(call);
      return new Forwarding.Calling(call) {
        @Override
        public void cancel() {
          calls.forEach(Call::cancel);
        }
      };
    }
  }

  private static final class LosingOne extends Forwarding.Hearing {
    private int answers;

    LosingOne(AnswerListener inner) {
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
