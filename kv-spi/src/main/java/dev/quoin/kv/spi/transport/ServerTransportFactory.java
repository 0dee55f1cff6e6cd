package dev.quoin.kv.spi.transport;

import dev.quoin.kv.spi.runtime.Platform;
import java.util.Map;

/**
 * Creates a server transport that a node's configuration names. Discovered through {@link
 * java.util.ServiceLoader} or supplied explicitly. Code that knows its transport at compile time
 * should create it directly with typed options instead.
 */
public interface ServerTransportFactory {
  /** Returns the transport's name in the node configuration: lower case, no spaces. */
  String name();

  /**
   * Creates a transport. It must acquire no resources before its first {@link
   * ServerTransport#listen}, and must release them when its last listener closes.
   *
   * @param platform supplies the clock for request deadlines
   * @param settings transport-specific settings by name; omitted settings keep their defaults
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} for an unknown setting or an invalid
   *     value
   */
  ServerTransport create(Platform platform, Map<String, String> settings);
}
