package dev.quoin.kv.http;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.function.Function;

/** The next action for an HTTP call: send a response, query the node, or stream changes. */
sealed interface NextAction permits HttpReply, NextAction.Call, NextAction.Watch {
  /** Sends a request to the node; {@code then} handles the response, which may be a failure. */
  record Call(Request request, Function<Response, NextAction> then) implements NextAction {}

  /** Streams changes until the client disconnects, starting with the response to the request. */
  record Watch(Request.Watch request, Response.Changes first) implements NextAction {}

  /**
   * Returns an action that sends a request. A failure or a response of the wrong type becomes a
   * problem response.
   */
  static <R extends Response> NextAction send(
      Request request, Class<R> expected, Function<? super R, ? extends NextAction> then) {
    return new Call(
        request,
        response ->
            expected.isInstance(response)
                ? then.apply(expected.cast(response))
                : Problem.of(response));
  }
}
