package dev.quoin.kv.spi.transport;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A multiplexed connection to one node. Thread-safe and non-blocking. The requests of one thread
 * are sent in order, but responses may arrive in any order.
 */
public interface Connection extends AutoCloseable {
  /** Returns the endpoint of the node. */
  Endpoint endpoint();

  /**
   * Starts a call. The listener receives exactly one final event: a last response or a failure. It
   * is invoked before this method returns only if the call fails immediately.
   *
   * <p>A call fails with {@code DEADLINE_EXCEEDED} at its deadline even if the node is
   * unresponsive, and with {@code UNAVAILABLE} if the connection breaks. The outcome is {@code
   * NOT_APPLIED} for a read, and for a write that certainly was not sent or was rejected by the
   * node. Any other failed write is {@code IN_DOUBT}.
   *
   * <p>If the connection is not {@linkplain #isOpen open}, the call fails immediately as {@code
   * NOT_APPLIED}, with {@code CLOSED} after {@link #close} and with {@code UNAVAILABLE} otherwise.
   *
   * @param context sent with the request; its deadline uses the transport's clock
   * @param listener called on a transport thread, which it must not block
   */
  Call call(RequestContext context, Request request, AnswerListener listener);

  /** Returns the number of calls in flight. */
  int callsUnderWay();

  /**
   * Returns the time since any bytes arrived from the node, even part of a response. A client uses
   * it to distinguish a slow link from a dead node. The default, {@link Long#MAX_VALUE}, lets only
   * complete responses count.
   */
  default long silentNanos() {
    return Long.MAX_VALUE;
  }

  /** Returns whether new calls are accepted: false once it is broken, closed or draining. */
  boolean isOpen();

  /**
   * Returns a future that completes when this connection stops accepting calls. Its value is null
   * after {@link #close} or when the node drains, and otherwise the failure that broke the
   * connection. Calls in flight may still receive responses.
   */
  CompletableFuture<@Nullable KvException> closed();

  /**
   * Closes the connection without blocking. Calls in flight fail with {@code CLOSED}, and writes
   * among them have the outcome {@code IN_DOUBT}. Idempotent.
   */
  @Override
  void close();
}
