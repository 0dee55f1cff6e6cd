package dev.quoin.kv.spi.transport;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import org.jspecify.annotations.Nullable;

/**
 * Creates the peer transport that a node's configuration names. Discovered through {@link
 * java.util.ServiceLoader} or supplied explicitly. Code that knows its transport at compile time
 * should create it directly with typed options instead.
 */
public interface PeerTransportFactory {
  /** Returns the transport's name in the node configuration: lower case, no spaces. */
  String name();

  /** Creates a plaintext transport. The caller must close it. */
  PeerTransport create(Platform platform);

  /**
   * Creates a transport that uses mutual TLS and accepts only peers certified by the CA.
   *
   * @throws KvException {@code UNSUPPORTED} if this transport does not support TLS
   */
  default PeerTransport create(Platform platform, Tls tls) {
    throw KvException.notApplied(
        ErrorCode.UNSUPPORTED,
        "transport " + name() + " does not support TLS between nodes; use netty");
  }

  /**
   * Creates the transport of a node. By default, calls one of the other two methods.
   *
   * @param tls null for plaintext
   * @param memoryBytes the heap that the whole node may use, by which to size buffers and queues
   */
  default PeerTransport create(Platform platform, @Nullable Tls tls, long memoryBytes) {
    return tls == null ? create(platform) : create(platform, tls);
  }
}
