package dev.quoin.kv.spi.transport;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Response;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the responses to one request back to the client. Methods do not block, and may be called
 * from any thread, but not concurrently. Responses are discarded once the call has ended or been
 * cancelled.
 */
public interface Responder {
  /**
   * Sends a response.
   *
   * @param response the response, whose bytes must not be modified afterwards
   * @param last whether this response ends the call
   */
  void answer(Response response, boolean last);

  /** Ends the call with a failure. */
  void fail(KvException failure);

  /**
   * Returns whether another response of a stream may be sent now: the client has requested it, and
   * earlier responses are not backed up. Returns false once the call is cancelled. The first
   * response may always be sent.
   */
  boolean isReady();

  /**
   * Registers a task that runs on a transport thread each time {@link #isReady} becomes true. It
   * also runs when the client cancels or disconnects, so that a waiting stream can end, but not
   * when the deadline passes. Call this at most once, before the first response.
   */
  void onReady(Runnable task);

  /** Returns whether the client has cancelled or disconnected, or the deadline has passed. */
  boolean isCancelled();

  /**
   * Runs a task on the calling thread, and batches the responses sent on this connection meanwhile
   * so that they are flushed by the time the task ends. Unlike the other methods, this one may be
   * called concurrently.
   */
  default void together(Runnable task) {
    task.run();
  }

  /** Returns the client's host address, or an empty string if it is unknown. */
  default String client() {
    return "";
  }

  /** Returns the name of the client's protocol, such as {@code resp}, or an empty string. */
  default String wire() {
    return "";
  }

  /** Returns the client's identity, as determined by {@link RequestHandler#identify}. */
  default Identity identity() {
    return Identity.NOBODY;
  }

  /**
   * Returns whether a request without a trace context should start a new trace. This is false for
   * Quoin's own clients, which omit the context from calls that are not sampled.
   */
  default boolean beginsTrace() {
    return false;
  }

  /**
   * Returns a lower bound on how long the request has waited, or 0 if unknown. It includes time
   * spent queued in the transport, so that an overloaded node can detect stale requests.
   *
   * @param nowNanos the current time on the transport's clock
   */
  default long waitedNanos(long nowNanos) {
    return 0;
  }

  /**
   * Returns whether the node may reject the request just because it has waited long. A transport
   * returns false if it submits one request per connection at a time and stops reading when input
   * backs up, which slows its clients down without errors. Deadlines and limits still apply.
   */
  default boolean isSheddable() {
    return true;
  }

  /**
   * Offers to answer a write before it is durable, so that the client's next commands can run and
   * share its sync. A transport that accepts must send the client nothing until {@code synced} has
   * completed, and must disconnect if it fails. The future covers all earlier writes too.
   *
   * @param isRead whether the response is that of a read after which the client {@linkplain
   *     #mayWriteNext may write}
   * @return whether the transport accepts the offer
   */
  @Internal
  default boolean holdUntil(CompletableFuture<?> synced, boolean isRead) {
    return false;
  }

  /**
   * Returns whether the client's command may write, depending on this read. It may also find
   * nothing to do, so a node answers the read as it would a write: only with what is durable.
   */
  @Internal
  default boolean mayWriteNext() {
    return false;
  }
}
