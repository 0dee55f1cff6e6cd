package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;

/** A call to a {@link ScriptedNode}, which the test completes. */
public final class ScriptedCall implements Call {
  public final ScriptedConnection connection;
  public final RequestContext context;
  public final Request request;
  private final AnswerListener listener;
  private Scheduler.Cancellable timer = () -> {};
  boolean ended;
  public boolean cancelled;

  ScriptedCall(
      ScriptedConnection connection,
      RequestContext context,
      Request request,
      AnswerListener listener) {
    this.connection = connection;
    this.context = context;
    this.request = request;
    this.listener = listener;
  }

  void begin() {
    VirtualTime time = connection.node.time;
    timer =
        time.schedule(
            () -> end(ErrorCode.DEADLINE_EXCEEDED, "no response before the deadline", true),
            Duration.ofNanos(Math.max(0, context.remainingNanos(time.nanos()))));
  }

  /** Keeps the transport from timing out this call, as a blocked I/O thread would. */
  public void neverTimeOut() {
    timer.cancel();
  }

  /** Completes the call. Like a transport, reports a {@link Response.Failed} as a failure. */
  public void answer(Response response) {
    if (response instanceof Response.Failed failed) {
      fail(failed.toException());
    } else if (markEnded()) {
      listener.answered(response, true);
    }
  }

  public void fail(ErrorCode code, Outcome outcome) {
    fail(new KvException(code, outcome, "the node says " + code));
  }

  public void fail(KvException failure) {
    if (markEnded()) {
      listener.failed(failure);
    }
  }

  /** Fails the call with the outcome that a transport would report. */
  void end(ErrorCode code, String message, boolean sent) {
    Outcome outcome = sent && request.isWrite() ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED;
    fail(new KvException(code, outcome, message));
  }

  private boolean markEnded() {
    boolean first = !ended;
    ended = true;
    timer.cancel();
    connection.inFlight.remove(this);
    return first;
  }

  @Override
  public void request(int answers) {
    // Scripted calls have only one response.
  }

  @Override
  public void cancel() {
    cancelled = true;
    end(ErrorCode.CANCELLED, "cancelled", true);
  }
}
