package dev.quoin.kv.spi.transport;

/**
 * The transport between nodes, which carries one-way messages that may be lost. It has its own
 * listener and threads, so client traffic cannot delay it. Implementations must be thread-safe.
 */
public interface PeerTransport extends AutoCloseable {
  /**
   * Starts listening for other nodes. Links are accepted as soon as this method returns.
   *
   * @throws dev.quoin.kv.KvException for the same reasons as {@link ServerTransport#listen}
   */
  Listener listen(ListenOptions options, PeerHandler handler);

  /**
   * Returns a link to another node. The link connects on first use, and reconnects with backoff
   * whenever its connection breaks.
   *
   * @param clusterId the ID of this cluster; a node of another cluster rejects the link
   * @param self the name of this node
   */
  PeerLink link(Endpoint endpoint, String clusterId, String self);

  /** Closes all links and listeners, and waits for the transport's threads to exit. Idempotent. */
  @Override
  void close();
}
