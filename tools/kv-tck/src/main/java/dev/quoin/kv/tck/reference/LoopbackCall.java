package dev.quoin.kv.tck.reference;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Both the client side and the server side of one call. Its monitor guards its fields and is never
 * held during callbacks, which run on the lanes of the connection.
 */
final class LoopbackCall implements Call, Responder {
  private record Answer(Response response, boolean last) {}

  private static final System.Logger LOG = System.getLogger(LoopbackCall.class.getName());

  private final LoopbackConnection connection;
  private final RequestContext context;
  private final Request request;
  private final AnswerListener listener;

  /** Responses for which the client has not yet granted credit. */
  @GuardedBy("this")
  private final Deque<Answer> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private long credit = 1;

  @GuardedBy("this")
  private @Nullable KvException failure;

  @GuardedBy("this")
  private @Nullable Runnable onReady;

  @GuardedBy("this")
  private @Nullable Cancellable timer;

  /** Whether the request has reached the server, after which a write may be applied. */
  @GuardedBy("this")
  private boolean arrived;

  /** Whether the server has sent its last response or a failure. */
  @GuardedBy("this")
  private boolean replied;

  /** Whether the call has ended for the client. Later responses are discarded. */
  @GuardedBy("this")
  private boolean ended;

  /** Whether the call was cancelled, timed out or lost its connection. */
  @GuardedBy("this")
  private boolean abandoned;

  /** Whether the listener threw an exception, after which it is not called again. */
  private volatile boolean listenerFailed;

  LoopbackCall(
      LoopbackConnection connection,
      RequestContext context,
      Request request,
      AnswerListener listener) {
    this.connection = connection;
    this.context = context;
    this.request = request;
    this.listener = listener;
  }

  /** Stores the deadline timer, or cancels it if the call has already ended. */
  synchronized void setDeadlineTimer(Cancellable deadline) {
    if (ended) {
      deadline.cancel();
    } else {
      timer = deadline;
    }
  }

  /** Passes the request to the handler unless the call has ended. Runs on the server's lane. */
  void arrive(LoopbackListener node) {
    boolean refused = node.isDraining();
    synchronized (this) {
      if (ended) {
        return;
      }
      arrived = !refused;
    }
    if (refused) {
      abandon(ErrorCode.UNAVAILABLE, node.endpoint() + " is shutting down and rejects new calls");
      return;
    }
    try {
      node.handler().handle(context, request, this);
    } catch (RuntimeException | Error e) {
      failWith(e);
    }
  }

  /** Fails the call on the client side. */
  void abandon(ErrorCode code, String message) {
    KvException end;
    Runnable ready;
    synchronized (this) {
      if (ended) {
        return;
      }
      abandoned = true;
      ready = onReady;
      waiting.clear();
      end = new KvException(code, outcome(), message);
      end();
    }
    notifyFailure(end);
    wake(ready);
  }

  void deadlinePassed() {
    abandon(
        ErrorCode.DEADLINE_EXCEEDED,
        "no response from " + connection.endpoint() + " before the deadline");
  }

  // Methods that the client calls.

  @Override
  public void request(int answers) {
    Runnable ready;
    synchronized (this) {
      boolean before = isReady();
      credit += answers;
      pump();
      ready = before || !isReady() ? null : onReady;
    }
    wake(ready);
  }

  /** Schedules the handler's {@code onReady} callback, if any. */
  private void wake(@Nullable Runnable ready) {
    if (ready != null) {
      connection.towardsNode(() -> {
        try {
          ready.run();
        } catch (RuntimeException | Error e) {
          failWith(e);
        }
      });
    }
  }

  @Override
  public void cancel() {
    abandon(ErrorCode.CANCELLED, "the caller cancelled the call");
  }

  // Methods that the server calls.

  @Override
  public void answer(Response response, boolean last) {
    if (response instanceof Response.Failed failed) {
      fail(failed.toException());
      return;
    }
    synchronized (this) {
      if (!ended && !replied) {
        replied = last;
        waiting.add(new Answer(response, last));
        pump();
      }
    }
  }

  @Override
  public synchronized void fail(KvException why) {
    if (!ended && !replied) {
      replied = true;
      failure = Response.Failed.of(why).toException();
      pump();
    }
  }

  @Override
  public synchronized boolean isReady() {
    return !ended && !replied && credit > waiting.size();
  }

  @Override
  public synchronized void onReady(Runnable task) {
    onReady = task;
  }

  @Override
  public synchronized boolean isCancelled() {
    return abandoned;
  }

  private void failWith(Throwable e) {
    fail(
        e instanceof KvException known
            ? known
            : new KvException(ErrorCode.INTERNAL, outcome(), "the handler failed: " + e, e));
  }

  /** Delivers as many waiting responses as the client's credit allows. */
  private synchronized void pump() {
    while (credit > 0 && !waiting.isEmpty() && !ended) {
      credit--;
      Answer answer = waiting.remove();
      if (answer.last()) {
        end();
      }
      notifyListener(() -> listener.answered(answer.response(), answer.last()));
    }
    if (failure != null && waiting.isEmpty() && !ended) {
      end();
      notifyFailure(failure);
    }
  }

  private synchronized void end() {
    ended = true;
    if (timer != null) {
      timer.cancel();
    }
    connection.ended(this);
  }

  private synchronized Outcome outcome() {
    return arrived && request.isWrite() ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED;
  }

  private void notifyFailure(KvException end) {
    notifyListener(() -> listener.failed(end));
  }

  private void notifyListener(Runnable what) {
    connection.towardsCaller(() -> {
      if (listenerFailed) {
        return;
      }
      try {
        what.run();
      } catch (RuntimeException | Error e) {
        listenerFailed = true;
        LOG.log(System.Logger.Level.WARNING, "a call's listener threw an exception", e);
        cancel();
      }
    });
  }
}
