package dev.quoin.kv.spi.transport;

/** The server side of a transport. Implementations must be thread-safe. */
public interface ServerTransport {
  /** Returns the transport's name in the node configuration: lower case, no spaces. */
  String name();

  /** Returns whether this transport supports {@link ListenOptions#tls}; if not, it must be null. */
  default boolean hasTls() {
    return false;
  }

  /**
   * Starts listening. Connections are accepted as soon as this method returns.
   *
   * @param handler receives every request
   * @throws dev.quoin.kv.KvException {@code IN_USE} if the port is taken, {@code INVALID_ARGUMENT}
   *     if the address does not belong to this machine, or {@code IO_ERROR}
   */
  Listener listen(ListenOptions options, RequestHandler handler);

  /**
   * Starts listening like {@link #listen(ListenOptions, RequestHandler)}, with a probe for
   * transports that serve readiness and metrics. By default the probe is ignored.
   */
  default Listener listen(ListenOptions options, RequestHandler handler, NodeProbe node) {
    return listen(options, handler);
  }
}
