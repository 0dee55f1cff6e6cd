package dev.quoin.kv.client.call;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;

/**
 * A stage in the processing of a call. It passes the call to the next stage, and may delay, modify
 * or repeat it. Implementations are thread-safe and do not block.
 */
@FunctionalInterface
public interface Interceptor {
  /**
   * Starts a call and returns a handle for cancelling it. {@code reply} is completed exactly once,
   * possibly before this method returns.
   */
  Pending call(RequestContext context, Request request, Reply reply);
}
