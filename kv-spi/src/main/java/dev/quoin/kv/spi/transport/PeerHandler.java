package dev.quoin.kv.spi.transport;

import dev.quoin.kv.Bytes;
import java.security.cert.X509Certificate;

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

  /**
   * Checks that a certificate, which the transport has verified against its CA, belongs to the node
   * that a new link names. A transport with TLS calls this before it passes on any message of the
   * link.
   *
   * @throws dev.quoin.kv.KvException if the transport must reject the link
   */
  default void authenticate(String node, X509Certificate certificate) {}
}
