package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.KvException;
import dev.quoin.kv.resp.codec.RespVersion;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The responder for one request of a {@link RewriteRound}. The round picks up a synchronous
 * response in its own loop rather than through a callback, which would grow the stack.
 */
final class RoundResponder implements Responder {
  /** Marks that the round has stopped polling and expects a callback. */
  private static final Object ASYNC = new Object();

  private final RewriteRound round;
  private final AtomicReference<@Nullable Object> state = new AtomicReference<>();

  RoundResponder(RewriteRound round) {
    this.round = round;
  }

  /** Returns the response if it has arrived; if not, returns null and calls the round later. */
  @Nullable Response pollResponse() {
    return state.compareAndSet(null, ASYNC) ? null : (Response) state.get();
  }

  @Override
  public void answer(Response response, boolean last) {
    if (!state.compareAndSet(null, response) && state.compareAndSet(ASYNC, response)) {
      round.onResponse(response);
    }
  }

  @Override
  public void fail(KvException failure) {
    answer(Response.Failed.of(failure), true);
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void onReady(Runnable task) {
    // Always ready, so there is no transition to report.
  }

  @Override
  public boolean isCancelled() {
    return false;
  }

  @Override
  public String client() {
    return round.client();
  }

  @Override
  public boolean isSheddable() {
    return false;
  }

  @Override
  public String wire() {
    return RespVersion.PROTOCOL;
  }

  @Override
  public Identity identity() {
    return round.target().identity();
  }
}
