package dev.quoin.kv.netty.text;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request that was handed on, and the way back for its answer. Text protocols ask for no streams,
 * so that there is room for the one answer always.
 */
final class TextCall implements Responder, Runnable {
  private final TextConnection connection;
  private final Step.Ask step;
  private final long arrivedNanos;
  private final long deadlineNanos;
  private @Nullable Response response;
  private boolean ended;

  TextCall(TextConnection connection, Step.Ask step, long arrivedNanos, long deadlineNanos) {
    this.connection = connection;
    this.step = step;
    this.arrivedNanos = arrivedNanos;
    this.deadlineNanos = deadlineNanos;
  }

  Step.Ask step() {
    return step;
  }

  /** Returns the answer; for whoever was told that there is one. */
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
    connection.answered(this);
  }

  /** Goes on with the connection, on its event loop. */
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
    // It is ready from the beginning to the end, so it never turns ready.
  }

  @Override
  public boolean isCancelled() {
    return connection.isGone() || connection.nanos() - deadlineNanos >= 0;
  }

  @Override
  public String client() {
    return connection.context().client();
  }

  @Override
  public String wire() {
    return connection.context().wire();
  }

  @Override
  public Identity identity() {
    return connection.context().identity();
  }

  @Override
  public boolean beginsTrace() {
    return !step.isEndless();
  }

  @Override
  public long waitedNanos(long nowNanos) {
    return nowNanos - arrivedNanos;
  }

  /**
   * Says that what became of it is not known: clients send again by themselves what was not
   * answered when a connection ends.
   */
  void abandon(ByteBuf out) {
    Step.Ask ask = step();
    boolean isRead = ask.isForNode() && !ask.request().isWrite();
    ask.answered(
        new Response.Failed(
            ErrorCode.UNAVAILABLE,
            isRead ? Outcome.NOT_APPLIED : Outcome.IN_DOUBT,
            "the node has stopped before there was an answer"),
        out);
  }
}
