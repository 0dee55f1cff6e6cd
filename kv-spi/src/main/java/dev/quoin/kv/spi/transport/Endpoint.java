package dev.quoin.kv.spi.transport;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;

/**
 * A network host and port.
 *
 * @param host a host name or IP address; an IPv6 address has no brackets
 * @param port the port, or 0 to listen on any free port
 */
public record Endpoint(String host, int port) {
  private static final int MAX_PORT = 65_535;

  /** Creates an endpoint, throwing {@code INVALID_ARGUMENT} for an empty host or a bad port. */
  public Endpoint {
    if (host.isEmpty() || port < 0 || port > MAX_PORT) {
      throw malformed(host + ":" + port);
    }
  }

  /**
   * Parses {@code host:port}, or {@code [address]:port} for IPv6.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if the text is malformed
   */
  public static Endpoint parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 1) {
      throw malformed(text);
    }
    String host = text.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    } else if (host.indexOf(':') >= 0) {
      throw malformed(text);
    }
    try {
      return new Endpoint(host, Integer.parseInt(text.substring(colon + 1)));
    } catch (NumberFormatException e) {
      throw malformed(text);
    }
  }

  private static KvException malformed(String text) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "endpoint: " + text + " (expected: host:port, such as localhost:7400)");
  }

  @Override
  public String toString() {
    return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
  }
}
