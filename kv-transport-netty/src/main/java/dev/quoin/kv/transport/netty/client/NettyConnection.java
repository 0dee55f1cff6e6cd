package dev.quoin.kv.transport.netty.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.loop.Mailbox;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The thread-safe front of a client connection. It posts calls to the event loop, where {@link
 * NativeClientHandler} sends them.
 */
final class NettyConnection implements Connection {
  private final Endpoint endpoint;
  private final Clock clock;
  private final NativeClientHandler loopHandler;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final CompletableFuture<@Nullable KvException> closed = new CompletableFuture<>();

  /** The error with which new calls fail, or null while the connection is open. */
  private final AtomicReference<@Nullable KvException> failure = new AtomicReference<>();

  NettyConnection(Endpoint endpoint, Clock clock, NativeClientHandler loopHandler) {
    this.endpoint = endpoint;
    this.clock = clock;
    this.loopHandler = loopHandler;
  }

  NativeClientHandler loopHandler() {
    return loopHandler;
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  @Override
  public Call call(RequestContext context, Request request, AnswerListener listener) {
    KvException reason = failure.get();
    if (reason == null && context.remainingNanos(clock.nanos()) <= 0) {
      reason =
          KvException.notApplied(
              ErrorCode.DEADLINE_EXCEEDED, "the deadline passed before the call was sent");
    }
    PendingCall call = new PendingCall(this, context, request, listener);
    inFlight.incrementAndGet();
    if (reason != null) {
      call.failed(KvException.notApplied(reason.code(), String.valueOf(reason.getMessage())));
      return EndedCall.INSTANCE;
    }
    post(call);
    return call;
  }

  void post(Mailbox.Task task) {
    loopHandler.post(task);
  }

  /** Records that a call has finished. */
  void ended() {
    inFlight.decrementAndGet();
  }

  @Override
  public int callsUnderWay() {
    return inFlight.get();
  }

  @Override
  public long silentNanos() {
    return loopHandler.reads.silentNanos();
  }

  @Override
  public boolean isOpen() {
    return failure.get() == null;
  }

  @Override
  public CompletableFuture<@Nullable KvException> closed() {
    return closed.copy();
  }

  @Override
  public void close() {
    close(endpoint + ": the connection is closed");
  }

  /** Closes the connection, failing its calls with the given message. */
  void close(String why) {
    refuseCalls(KvException.notApplied(ErrorCode.CLOSED, why), false);
    post(
        new Mailbox.Task() {
          @Override
          protected void deliver() {
            loopHandler.end(ErrorCode.CLOSED, why);
          }
        });
  }

  /**
   * Makes all new calls fail.
   *
   * @param reason the error for new calls
   * @param broken whether the connection failed, as opposed to closing in an orderly way
   * @return the error for in-flight calls: {@code reason}, unless the connection was closed
   *     locally, which takes precedence over any resulting error
   */
  KvException refuseCalls(KvException reason, boolean broken) {
    if (failure.compareAndSet(null, reason)) {
      closed.complete(broken ? reason : null);
      return reason;
    }
    if (reason.code() == ErrorCode.CLOSED) {
      failure.set(reason);
    }
    KvException first = failure.get();
    return first != null && first.code() == ErrorCode.CLOSED ? first : reason;
  }

  /** The handle for a call that failed immediately. */
  private enum EndedCall implements Call {
    INSTANCE;

    @Override
    public void request(int responses) {}

    @Override
    public void cancel() {}
  }
}
