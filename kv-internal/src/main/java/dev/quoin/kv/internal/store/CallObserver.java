package dev.quoin.kv.internal.store;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import org.jspecify.annotations.Nullable;

/** Receives the result of each call of a client, just before the caller does. */
@FunctionalInterface
public interface CallObserver {
  /**
   * Called on any thread, and must not block.
   *
   * @param response the response, or null if the call failed
   */
  void ended(Request request, @Nullable Response response);
}
