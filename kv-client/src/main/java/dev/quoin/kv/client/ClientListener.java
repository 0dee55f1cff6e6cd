package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.Endpoint;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of a {@link KvClient}, for example to record metrics as {@link
 * KvClientMetrics} does.
 *
 * <p>Methods are called concurrently on any thread, including I/O threads, and must not block
 * unless {@link #mayBlock} returns true. Anything that they throw is logged and otherwise ignored.
 */
public interface ClientListener {
  /** A listener that ignores all events. */
  ClientListener NONE = new ClientListener() {};

  /** Called when the client has been built. {@link KvClient#status} is available from then on. */
  default void opened(KvClient client) {}

  /** Called when the client has been closed and has no calls or connections left. */
  default void closed(KvClient client) {}

  /**
   * Called when a call completes.
   *
   * @param failure the error code, or null if the call succeeded
   * @param nanos the call's total duration, including queueing and retries
   */
  default void called(Verb verb, @Nullable ErrorCode failure, long nanos) {}

  /** Called when an attempt has failed and the call will be retried. */
  default void retried(Verb verb, ErrorCode failure) {}

  /** Called when a second request is sent for a slow read. */
  default void hedged(Verb verb) {}

  /** Called when the second request of a hedged read completes before the first. */
  default void hedgeWon(Verb verb) {}

  /**
   * Called when a connection has been established.
   *
   * @param again whether the connection replaces one that was lost
   */
  default void connected(Endpoint endpoint, boolean again) {}

  /** Called when a connection attempt fails. */
  default void connectFailed(Endpoint endpoint, KvException failure) {}

  /**
   * Called when a connection ends.
   *
   * @param failure the cause, or null if the client closed the connection or the node is draining
   */
  default void disconnected(Endpoint endpoint, @Nullable KvException failure) {}

  /** Called when a node's circuit breaker changes state. */
  default void breakerChanged(Endpoint endpoint, BreakerState state) {}

  /**
   * Called when a node reports that the client's session has expired. The next write opens a new
   * session.
   */
  default void sessionExpired() {}

  /**
   * Returns whether this listener may be slow; false by default. The client asks once, when it is
   * built.
   *
   * <p>If so, events other than {@link #opened} and {@link #closed} are delivered in order on a
   * background thread, possibly after their call has returned. The client drops events and logs a
   * warning while 65,536 are queued. Closing it delivers the queued events for up to 5 seconds.
   */
  default boolean mayBlock() {
    return false;
  }
}
