package dev.quoin.kv.spi.transport;

import dev.quoin.kv.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A way to another node for messages of one kind; heartbeats and bulk have a link each. Messages
 * arrive in the order in which they were sent, at most once, or not at all. Thread-safe,
 * non-blocking.
 */
public interface PeerLink extends AutoCloseable {
  /**
   * Sends a message, or drops it where there is no connection or too much waits for it already.
   *
   * @param group who is meant, on the other node
   * @param payload the message, in the form that group understands
   * @return false if it was dropped here
   */
  boolean send(long group, Bytes payload);

  /** Returns whether there is a connection now, as far as that can be told at once. */
  default boolean isConnected() {
    return true;
  }

  /**
   * Returns why the last handshake failed, for example because of a certificate; null if it did
   * not, or if the other node was merely unreachable.
   */
  default @Nullable String problem() {
    return null;
  }

  /** Ends the link; what was not sent is dropped. May be called twice; does not block. */
  @Override
  void close();
}
