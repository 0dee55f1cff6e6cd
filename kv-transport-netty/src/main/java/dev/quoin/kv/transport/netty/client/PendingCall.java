package dev.quoin.kv.transport.netty.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.listener.loop.Mailbox;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** An in-flight client call, which is also the mailbox task that starts it on the event loop. */
final class PendingCall extends Mailbox.Task implements Call {
  private static final Logger LOG = System.getLogger(PendingCall.class.getName());

  private final NettyConnection connection;
  private final RequestContext context;
  private final Request request;
  private final AnswerListener listener;

  /** Set by the cancelling thread, so responses stop before the loop sees the cancellation. */
  private volatile boolean cancelled;

  // Accessed only on the event loop once the call is posted.
  private int id;
  private boolean sent;
  private boolean ended;

  /** Credit that the caller granted before the call was sent. */
  private long earlyCredit;

  PendingCall(
      NettyConnection connection,
      RequestContext context,
      Request request,
      AnswerListener listener) {
    this.connection = connection;
    this.context = context;
    this.request = request;
    this.listener = listener;
  }

  RequestContext context() {
    return context;
  }

  Request request() {
    return request;
  }

  int id() {
    return id;
  }

  boolean isSent() {
    return sent;
  }

  boolean isCancelled() {
    return cancelled;
  }

  // ---- called by the application

  @Override
  public void request(int responses) {
    if (responses <= 0) {
      throw new IllegalArgumentException("responses: " + responses + " (expected: > 0)");
    }
    connection.post(new Credit(responses));
  }

  @Override
  public void cancel() {
    cancelled = true;
    connection.post(new Cancel());
  }

  // ---- called on the event loop

  @Override
  protected void deliver() {
    try {
      connection.loopHandler().start(this);
    } catch (RuntimeException | Error e) {
      failed(ErrorCode.INTERNAL, "the call could not be sent: " + e);
      throw e;
    }
  }

  /** Marks the call as sent with the given ID, and returns the credit granted so far. */
  long markSent(int callId) {
    id = callId;
    sent = true;
    return earlyCredit;
  }

  /** Marks the call as unsent after its request could not be encoded. */
  void markUnsent() {
    sent = false;
  }

  /** Passes a response to the listener; returns false if it threw and the call must be ended. */
  boolean answered(Response response, boolean last) {
    if (last) {
      end();
    }
    try {
      listener.answered(response, last);
      return true;
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "a response listener threw an exception", e);
      return last;
    }
  }

  /** Fails the call with the given exception, unless it has already finished. */
  void failed(KvException failure) {
    if (ended) {
      return;
    }
    end();
    try {
      listener.failed(failure);
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "a response listener threw an exception", e);
    }
  }

  /** Fails the call. The outcome is {@code IN_DOUBT} if it is a write that was already sent. */
  void failed(ErrorCode code, String message) {
    Outcome outcome = sent ? Outcomes.ifUnknown(request.isWrite()) : Outcome.NOT_APPLIED;
    failed(new KvException(code, outcome, message));
  }

  /** Finishes the call without notifying its listener, which has thrown an exception. */
  void dropped() {
    end();
  }

  private void end() {
    ended = true;
    connection.ended();
  }

  private final class Credit extends Mailbox.Task {
    private final int responses;

    Credit(int responses) {
      this.responses = responses;
    }

    @Override
    protected void deliver() {
      if (ended) {
        return;
      }
      if (sent) {
        connection.loopHandler().credit(PendingCall.this, responses);
      } else {
        earlyCredit += responses;
      }
    }
  }

  private final class Cancel extends Mailbox.Task {
    @Override
    protected void deliver() {
      if (!ended) {
        connection.loopHandler().cancel(PendingCall.this);
      }
    }
  }
}
