package dev.quoin.kv.http;

import dev.quoin.kv.spi.transport.ServerTransport;

/**
 * Factory methods for the HTTP/1.1 transport, which serves a node's REST API, web console, health
 * checks and metrics.
 */
public final class HttpTransport {
  /** The name of this transport in configuration. */
  public static final String NAME = "http";

  private HttpTransport() {}

  /** Returns a server transport with the default options. */
  public static ServerTransport server() {
    return server(HttpOptions.defaults());
  }

  /**
   * Returns a server transport. Each of its listeners has its own event loops, which stop when the
   * listener is closed.
   */
  public static ServerTransport server(HttpOptions options) {
    return new HttpServerTransport(options);
  }
}
