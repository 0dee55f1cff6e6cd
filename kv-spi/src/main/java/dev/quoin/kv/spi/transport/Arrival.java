package dev.quoin.kv.spi.transport;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;

/**
 * An incoming request with the means to respond to it.
 *
 * @param context the request's context, whose deadline uses the transport's clock
 * @param request the request, which the handler owns, including its bytes
 * @param responder must receive exactly one final response or failure
 */
public record Arrival(RequestContext context, Request request, Responder responder) {
  private static final System.Logger LOG = System.getLogger(Arrival.class.getName());

  /**
   * Fails the call with an exception that its handler threw. Anything but a {@link KvException} is
   * logged and reported as {@code INTERNAL}, with the outcome {@code IN_DOUBT} for a write.
   */
  public void fail(Throwable thrown) {
    if (thrown instanceof KvException known) {
      responder.fail(known);
      return;
    }
    LOG.log(System.Logger.Level.WARNING, "a request handler threw an unexpected exception", thrown);
    Outcome outcome = request.isWrite() ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED;
    responder.fail(
        new KvException(
            ErrorCode.INTERNAL, outcome, "internal error in the node: " + thrown, thrown));
  }
}
