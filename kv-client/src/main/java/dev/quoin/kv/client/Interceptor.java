package dev.quoin.kv.client;

import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;

/**
 * One step on the way of a call, which hands it on to the next: later, changed or more than once.
 * Thread-safe, non-blocking.
 */
@FunctionalInterface
interface Interceptor {
  /**
   * Takes a call, sees to it that {@code reply} is told exactly one end, perhaps before this
   * returns, and returns the way to give it up.
   */
  Pending call(RequestContext context, Request request, Reply reply);
}
