package dev.quoin.kv.resp.codec;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Responder;

/**
 * A responder for a request with one response. It receives a failure as {@link Response.Failed}.
 */
public interface UnaryResponder extends Responder {
  @Override
  default void fail(KvException failure) {
    answer(Response.Failed.of(failure), true);
  }

  @Override
  default boolean isReady() {
    return true;
  }

  @Override
  default void onReady(Runnable task) {
    // Always ready, so there is no transition to report.
  }

  @Override
  default boolean isCancelled() {
    return false;
  }

  @Override
  default String wire() {
    return RespVersion.PROTOCOL;
  }
}
