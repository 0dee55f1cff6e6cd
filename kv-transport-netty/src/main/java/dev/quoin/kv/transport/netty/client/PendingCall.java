package dev.quoin.kv.transport.netty.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.netty.loop.Mailbox;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/**
 * A call under way. It is the letter that brings itself to the event loop; what happens to it then
 * happens there.
 */
final class PendingCall extends Mailbox.Task implements Call {
  private static final Logger LOG = System.getLogger(PendingCall.class.getName());

  private final NettyConnection connection;
  private final RequestContext context;
  private final Request request;
  private final AnswerListener listener;

  /** Set at once, so that no answer is told that comes before the loop hears of it. */
  private volatile boolean cancelled;

  // For the loop only, once the call is posted.
  private int id;
  private boolean sent;
  private boolean ended;

  /** Answers that were let come before the call was sent. */
  private long lateCredit;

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

  // ---- for the caller

  @Override
  public void request(int answers) {
    if (answers <= 0) {
      throw new IllegalArgumentException("answers: " + answers + " (expected: > 0)");
    }
    connection.post(new Credit(this, answers));
  }

  @Override
  public void cancel() {
    cancelled = true;
    connection.post(new Cancel(this));
  }

  // ---- for the loop

  @Override
  protected void deliver() {
    try {
      connection.loopSide().start(this);
    } catch (RuntimeException | Error e) {
      failed(ErrorCode.INTERNAL, "the call could not be sent: " + e);
      throw e;
    }
  }

  /** Is told that it is about to leave, under this number. */
  long sentAs(int itsId) {
    id = itsId;
    sent = true;
    return lateCredit;
  }

  /** Is told that it did not leave after all. */
  void takenBack() {
    sent = false;
  }

  /** Hands an answer to the listener; returns false if the listener failed. */
  boolean answered(Response response, boolean last) {
    if (last) {
      end();
    }
    try {
      listener.answered(response, last);
      return true;
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "a listener has failed", e);
      return last;
    }
  }

  /** Ends the call with a failure that somebody else has told of. */
  void failed(KvException failure) {
    if (ended) {
      return;
    }
    end();
    try {
      listener.failed(failure);
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "a listener has failed", e);
    }
  }

  /** Ends the call with a failure of which the outcome depends on how far the call got. */
  void failed(ErrorCode code, String message) {
    failed(new KvException(code, outcome(), message));
  }

  /** Ends the call without a word to a listener that has failed. */
  void dropped() {
    end();
  }

  private Outcome outcome() {
    return sent && request.isWrite() ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED;
  }

  private void end() {
    ended = true;
    connection.ended();
  }

  private static final class Credit extends Mailbox.Task {
    private final PendingCall call;
    private final int answers;

    Credit(PendingCall call, int answers) {
      this.call = call;
      this.answers = answers;
    }

    @Override
    protected void deliver() {
      if (call.ended) {
        return;
      }
      if (call.sent) {
        call.connection.loopSide().credit(call, answers);
      } else {
        call.lateCredit += answers;
      }
    }
  }

  private static final class Cancel extends Mailbox.Task {
    private final PendingCall call;

    Cancel(PendingCall call) {
      this.call = call;
    }

    @Override
    protected void deliver() {
      if (!call.ended) {
        call.connection.loopSide().cancel(call);
      }
    }
  }
}
