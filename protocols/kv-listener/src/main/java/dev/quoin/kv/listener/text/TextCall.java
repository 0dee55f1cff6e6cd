package dev.quoin.kv.listener.text;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An in-flight request of a text connection and the responder for it. Text protocols never request
 * a stream of responses, so the responder is always ready.
 */
final class TextCall implements Responder, Runnable {
  private final TextConnection connection;
  private final Step.Call step;
  private final long arrivedNanos;
  private final long deadlineNanos;
  private final boolean mayHold;
  private volatile @Nullable CompletableFuture<?> hold;
  private @Nullable Response response;
  private boolean ended;

  TextCall(
      TextConnection connection,
      Step.Call step,
      long arrivedNanos,
      long deadlineNanos,
      boolean mayHold) {
    this.mayHold = mayHold;
    this.connection = connection;
    this.step = step;
    this.arrivedNanos = arrivedNanos;
    this.deadlineNanos = deadlineNanos;
  }

  Step.Call step() {
    return step;
  }

  /** Returns the response. Valid only after the call has completed. */
  Response response() {
    return Objects.requireNonNull(response);
  }

  @Override
  public void answer(Response answer, boolean last) {
    if (ended) {
      return;
    }
    if (response == null) {
      response = answer;
    }
    if (last) {
      end();
    }
  }

  @Override
  public void fail(KvException failure) {
    if (!ended) {
      response = Response.Failed.of(failure);
      end();
    }
  }

  private void end() {
    ended = true;
    connection.callCompleted(this);
  }

  /** Resumes the connection on its event loop. */
  @Override
  public void run() {
    connection.resume(this);
  }

  @Override
  public boolean isReady() {
    return !ended;
  }

  @Override
  public void onReady(Runnable task) {
    // Always ready, so there is no transition to report.
  }

  @Override
  public boolean isCancelled() {
    return connection.isGone() || connection.nanos() - deadlineNanos >= 0;
  }

  @Override
  public String client() {
    return connection.context().login().client();
  }

  @Override
  public boolean holdUntil(CompletableFuture<?> synced, boolean isRead) {
    // A command that then writes would otherwise wait for two syncs.
    boolean accepts = mayHold || isRead;
    if (accepts) {
      hold = synced;
    }
    return accepts;
  }

  @Override
  public boolean mayWriteNext() {
    return step.mayWriteNext();
  }

  /** Returns the sync that the reply must wait for, or null. Valid once the call has completed. */
  @Nullable CompletableFuture<?> hold() {
    return hold;
  }

  @Override
  public boolean isSheddable() {
    return false;
  }

  @Override
  public String wire() {
    return connection.context().wire();
  }

  @Override
  public Identity identity() {
    return connection.context().login().identity();
  }

  @Override
  public boolean beginsTrace() {
    return !step.isStreaming();
  }

  @Override
  public long waitedNanos(long nowNanos) {
    return nowNanos - arrivedNanos;
  }

  /**
   * Writes an error reply for a call that is cut off by shutdown. Without a reply, clients would
   * automatically resend the command, even though it may have been applied.
   */
  void abandon(ByteBuf out) {
    boolean mayWrite = !step.isDirect() || step.request().isWrite();
    step.onResponse(
        new Response.Failed(
            ErrorCode.UNAVAILABLE,
            Outcomes.ifUnknown(mayWrite),
            "the node shut down before the request completed"),
        out);
  }
}
