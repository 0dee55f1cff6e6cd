package dev.quoin.kv.transport.grpc;

import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.RequestHandler;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Takes the calls of one verb on the event loop of their connection, and hands each one over, there
 * and then, to whoever answers requests: it is that one's decision where to run.
 */
final class VerbHandler<R extends Request, Q extends Message, A extends Message>
    implements ServerCallHandler<Q, A> {
  private final Verb<R, Q, A> verb;
  private final RequestHandler handler;
  private final InFlightCalls inFlight;
  private final Clock clock;
  private final long defaultTimeoutNanos;

  VerbHandler(
      Verb<R, Q, A> verb, RequestHandler handler, InFlightCalls inFlight, GrpcOptions options) {
    this.verb = verb;
    this.handler = handler;
    this.inFlight = inFlight;
    this.clock = options.platform().clock();
    this.defaultTimeoutNanos = options.defaultTimeout().toNanos();
  }

  @Override
  public ServerCall.Listener<Q> startCall(ServerCall<Q, A> call, Metadata headers) {
    CallMemory memory = CallMemory.current();
    KvException refusal =
        !memory.hold(0)
            ? CallMemory.noRoom()
            : !inFlight.begin()
                ? KvException.notApplied(
                    ErrorCode.UNAVAILABLE, "the node is about to stop and takes no more calls")
                : null;
    if (refusal != null) {
      Failures.close(call, refusal);
      return new ServerCall.Listener<>() {};
    }
    Deadline deadline = Context.current().getDeadline();
    long timeout =
        deadline == null || memory.isWithoutDeadline()
            ? defaultTimeoutNanos
            : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    String trace = Contexts.trace(headers);
    Taken taken = new Taken(call, headers, memory, trace, clock.nanos() + timeout);
    memory.onNoRoom(taken::refuseForWantOfRoom);
    call.request(verb.credit() == null ? CallMemory.ONE_MESSAGE : 1);
    return taken;
  }

  /** One call, from its headers to its end. Runs on the event loop of its connection. */
  private final class Taken extends ServerCall.Listener<Q> {
    private final ServerCall<Q, A> call;
    private final Metadata headers;
    private final CallMemory memory;
    private final @Nullable String trace;
    private final long deadlineNanos;
    private @Nullable Q message;
    private boolean over;
    private @Nullable GrpcResponder<R, A> responder;

    Taken(
        ServerCall<Q, A> call,
        Metadata headers,
        CallMemory memory,
        @Nullable String trace,
        long deadlineNanos) {
      this.call = call;
      this.headers = headers;
      this.memory = memory;
      this.trace = trace;
      this.deadlineNanos = deadlineNanos;
    }

    @Override
    public void onMessage(@Nullable Q received) {
      if (received == null) {
        refuse("request: bytes that are no " + verb.type().getSimpleName() + " of kv.proto");
        return;
      }
      Verb.Credit<Q> credit = verb.credit();
      if (credit == null) {
        message = received;
        return;
      }
      if (over) {
        return;
      }
      // The client goes on talking for as long as it wants more.
      call.request(1);
      if (responder == null) {
        begin(received, credit.answers(received));
      } else {
        responder.letCome(credit.answers(received));
      }
    }

    @Override
    public void onHalfClose() {
      if (responder != null) {
        responder.letNoMoreCome();
        return;
      }
      Q received = message;
      message = null;
      begin(received, verb.method().getType().serverSendsOneMessage() ? 1 : Integer.MAX_VALUE);
    }

    private void begin(@Nullable Q received, int credit) {
      if (over) {
        return;
      }
      if (received == null) {
        refuse("a call without a request (expected: one request)");
        return;
      }
      R request;
      RequestContext context;
      try {
        request = verb.decoder().apply(received);
        context = Contexts.decode(verb.context().apply(received), trace, deadlineNanos);
      } catch (IllegalArgumentException e) {
        refuse(String.valueOf(e.getMessage()));
        return;
      }
      GrpcResponder<R, A> answers = new GrpcResponder<>(call, memory, verb, request, credit);
      responder = answers;
      Callers.identify(
          handler,
          call,
          headers,
          caller -> answers.handOver(handler, context, caller),
          answers::fail);
    }

    private void refuse(String message) {
      refuse(KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message));
    }

    private void refuse(KvException failure) {
      if (!over) {
        over = true;
        Failures.close(call, failure);
      }
    }

    /** The request, or another one for more pages, is longer than there is room for. */
    void refuseForWantOfRoom() {
      if (responder == null) {
        refuse(CallMemory.noRoom());
      } else {
        responder.giveUp(CallMemory.noRoom());
      }
    }

    @Override
    public void onReady() {
      if (responder != null) {
        responder.ready();
      }
    }

    @Override
    public void onCancel() {
      inFlight.end();
      if (responder != null) {
        responder.cancelled();
      }
    }

    @Override
    public void onComplete() {
      inFlight.end();
    }
  }
}
