package dev.quoin.kv.spi.transport;

import dev.quoin.kv.Bytes;

/** Receives messages from other nodes, on transport threads. Must be thread-safe and not block. */
@FunctionalInterface
public interface PeerHandler {
  /**
   * Handles one message. The messages of one link arrive in order.
   *
   * @param node the name of the sending node
   * @param group the number of the destination group on this node
   * @param payload the message, which the handler owns
   */
  void received(String node, long group, Bytes payload);
}
