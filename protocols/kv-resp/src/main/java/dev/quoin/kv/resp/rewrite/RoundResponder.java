package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.resp.codec.UnaryResponder;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The responder for one request of a {@link RewriteRound}. The round picks up a synchronous
 * response in its own loop rather than through a callback, which would grow the stack.
 */
final class RoundResponder implements UnaryResponder {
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
  public String client() {
    return round.client();
  }

  @Override
  public boolean isSheddable() {
    return false;
  }

  @Override
  public Identity identity() {
    return round.target().identity();
  }

  @Override
  public boolean holdUntil(CompletableFuture<?> synced, boolean isRead) {
    return round.holdUntil(synced, isRead);
  }

  @Override
  public boolean mayWriteNext() {
    return true;
  }
}
