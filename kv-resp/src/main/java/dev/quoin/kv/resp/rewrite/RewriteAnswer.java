package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.KvException;
import dev.quoin.kv.resp.codec.RespVersion;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The answer to one request of a {@link RewriteRound}. If it is there when the request was handed
 * on, the round takes it and goes on itself, so that answers given at once do not pile up calls.
 */
final class RewriteAnswer implements Responder {
  /** Stands for an answer that the round does not wait for any more. */
  private static final Object LATER = new Object();

  private final RewriteRound round;
  private final AtomicReference<@Nullable Object> state = new AtomicReference<>();

  RewriteAnswer(RewriteRound round) {
    this.round = round;
  }

  /** Returns the answer, or null: then the round is told when there is one. */
  @Nullable Response ifThere() {
    return state.compareAndSet(null, LATER) ? null : (Response) state.get();
  }

  @Override
  public void answer(Response response, boolean last) {
    if (!state.compareAndSet(null, response) && state.compareAndSet(LATER, response)) {
      round.answered(response);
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
    // It is ready for its one answer from the beginning.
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
  public String wire() {
    return RespVersion.PROTOCOL;
  }

  @Override
  public Identity identity() {
    return round.place().who();
  }
}
