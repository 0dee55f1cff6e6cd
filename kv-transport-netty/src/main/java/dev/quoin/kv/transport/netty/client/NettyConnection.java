package dev.quoin.kv.transport.netty.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.netty.loop.Mailbox;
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
 * A connection as its callers see it: what they ask for is posted to the event loop, where {@link
 * NativeClientHandler} does it. Thread-safe.
 */
final class NettyConnection implements Connection {
  private final Endpoint endpoint;
  private final Clock clock;
  private final NativeClientHandler loopSide;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final CompletableFuture<@Nullable KvException> closed = new CompletableFuture<>();

  /** Why no more calls can be made, or null while they can. */
  private final AtomicReference<@Nullable KvException> over = new AtomicReference<>();

  NettyConnection(Endpoint endpoint, Clock clock, NativeClientHandler loopSide) {
    this.endpoint = endpoint;
    this.clock = clock;
    this.loopSide = loopSide;
  }

  NativeClientHandler loopSide() {
    return loopSide;
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  @Override
  public Call call(RequestContext context, Request request, AnswerListener listener) {
    KvException reason = over.get();
    if (reason == null && context.remainingNanos(clock.nanos()) <= 0) {
      reason =
          KvException.notApplied(
              ErrorCode.DEADLINE_EXCEEDED, "the time was up before the call was made");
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

  /** Has a letter delivered on the loop. */
  void post(Mailbox.Task letter) {
    loopSide.post(letter);
  }

  /** Is told that a call has ended. */
  void ended() {
    inFlight.decrementAndGet();
  }

  @Override
  public int callsUnderWay() {
    return inFlight.get();
  }

  @Override
  public boolean isOpen() {
    return over.get() == null;
  }

  @Override
  public CompletableFuture<@Nullable KvException> closed() {
    return closed.copy();
  }

  @Override
  public void close() {
    close(endpoint + ": the connection is closed");
  }

  /** Closes for a reason that is told to the calls. */
  void close(String why) {
    refuseCalls(KvException.notApplied(ErrorCode.CLOSED, why), false);
    post(new Close(loopSide, why));
  }

  /**
   * Lets no more calls be made; does nothing if none can be made any more.
   *
   * @param reason what they fail with
   * @param broken whether that is what broke the connection
   * @return what calls under way fail with: the reason, but that somebody closed the connection is
   *     told rather than what came of it
   */
  KvException refuseCalls(KvException reason, boolean broken) {
    if (over.compareAndSet(null, reason)) {
      closed.complete(broken ? reason : null);
      return reason;
    }
    if (reason.code() == ErrorCode.CLOSED) {
      over.set(reason);
    }
    KvException first = over.get();
    return first != null && first.code() == ErrorCode.CLOSED ? first : reason;
  }

  private static final class Close extends Mailbox.Task {
    private final NativeClientHandler loopSide;
    private final String why;

    Close(NativeClientHandler loopSide, String why) {
      this.loopSide = loopSide;
      this.why = why;
    }

    @Override
    protected void deliver() {
      loopSide.end(ErrorCode.CLOSED, why);
    }
  }

  /** A call that failed at once. */
  private enum EndedCall implements Call {
    INSTANCE;

    @Override
    public void request(int answers) {}

    @Override
    public void cancel() {}
  }
}
