package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Responder;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One request that was let in, until its one end, at which the room it took is given back. Used by
 * one thread at a time, except that any may end it: it is what a service is handed to be answered.
 */
final class Call implements RequestService.Caller {
  private final Dispatcher dispatcher;
  private final RequestContext context;
  private final Request request;
  private final Responder responder;
  private final RequestKind kind;
  private final long bytes;
  private final long arrivedNanos;
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile long queuedNanos;
  private volatile boolean begun;

  Call(
      Dispatcher dispatcher,
      RequestContext context,
      Request request,
      Responder responder,
      RequestKind kind,
      long bytes,
      long arrivedNanos) {
    this.dispatcher = dispatcher;
    this.context = context;
    this.request = request;
    this.responder = responder;
    this.kind = kind;
    this.bytes = bytes;
    this.arrivedNanos = arrivedNanos;
  }

  RequestContext context() {
    return context;
  }

  Request request() {
    return request;
  }

  Responder responder() {
    return responder;
  }

  RequestKind kind() {
    return kind;
  }

  boolean hasEnded() {
    return ended.get();
  }

  /** Returns how long it has waited. */
  long waitedNanos(long nowNanos) {
    return nowNanos - arrivedNanos;
  }

  /** Takes note that it is carried out from now on. */
  void begin(long nowNanos) {
    queuedNanos = nowNanos - arrivedNanos;
    begun = true;
  }

  /** Returns why it is not to be carried out any more, whatever it was; null if it is. */
  @Nullable KvException abandoned(long nowNanos) {
    if (responder.isCancelled()) {
      return new Refusal(ErrorCode.CANCELLED, "nobody waits for the answer any more");
    }
    if (context.remainingNanos(nowNanos) <= 0) {
      return new Refusal(
          ErrorCode.DEADLINE_EXCEEDED, "the call's time was up before it was carried out");
    }
    return null;
  }

  @Override
  public String client() {
    return responder.client();
  }

  /** Sends a part of the answer. */
  void answerPart(Response response) {
    responder.answer(response, false);
  }

  @Override
  public void answer(Response response) {
    if (ended.compareAndSet(false, true)) {
      leave(null);
      responder.answer(response, true);
    }
  }

  @Override
  public void fail(Throwable failure) {
    KvException told = failure instanceof KvException known ? known : unforeseen(failure);
    if (ended.compareAndSet(false, true)) {
      leave(told.code());
      responder.fail(told);
    }
  }

  /** Memory that is full, or threads that are as many as there can be, are no defect. */
  private KvException unforeseen(Throwable failure) {
    Outcome outcome = request.isWrite() ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED;
    if (failure instanceof OutOfMemoryError) {
      return new KvException(
          ErrorCode.OVERLOADED, outcome, "the node has no memory for this: " + failure, failure);
    }
    dispatcher.listener().defect(kind, failure);
    return new KvException(
        ErrorCode.INTERNAL, outcome, "a defect of the node: " + failure, failure);
  }

  /** Before the caller is told, so that it finds room if it asks again at once. */
  private void leave(@Nullable ErrorCode failure) {
    dispatcher.left(kind, bytes);
    if (kind == RequestKind.WATCH) {
      dispatcher.ended(this);
    }
    long now = dispatcher.nanos();
    long nanos = now - arrivedNanos;
    if (responder.wire().equals(Dispatcher.OWN)) {
      return;
    }
    if (begun || failure == null) {
      dispatcher.listener().ended(kind, failure, queuedNanos, nanos);
      dispatcher.slow().ended(request, responder, failure, nanos, now);
      if (kind == RequestKind.MANY) {
        List<Request> parts = RequestType.parts(request);
        int writes = (int) parts.stream().filter(Request::isWrite).count();
        dispatcher.listener().endedTogether(parts.size() - writes, writes);
      }
    } else {
      dispatcher.listener().refused(kind, failure, nanos);
    }
  }
}
