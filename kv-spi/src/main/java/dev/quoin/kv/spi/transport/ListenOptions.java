package dev.quoin.kv.spi.transport;

import dev.quoin.kv.spi.tls.Tls;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Immutable options for a listener, for example {@code
 * ListenOptions.at(endpoint).maxConnections(100)}.
 *
 * @param endpoint the address to bind; port 0 selects any free port
 * @param clusterId the ID of this cluster, so that a client that expects another one is rejected;
 *     empty to accept any ID
 * @param maxFrameBytes the maximum request size, 20 MiB by default. A larger request closes its
 *     connection with an error.
 * @param maxConnections the maximum number of open connections, 16,384 by default. Further
 *     connections receive an error and are closed.
 * @param handshakeTimeout the time limit for a connection's first request, counted from its first
 *     byte; 10 seconds by default. A transport may keep a connection that has sent nothing, as long
 *     as no other client needs its slot.
 * @param writeStallTimeout how long a client may leave responses unread before its connection is
 *     closed; 30 seconds by default
 * @param tls the TLS configuration, or null (the default) for plaintext. A transport without TLS
 *     support rejects a non-null value.
 */
public record ListenOptions(
    Endpoint endpoint,
    String clusterId,
    int maxFrameBytes,
    int maxConnections,
    Duration handshakeTimeout,
    Duration writeStallTimeout,
    @Nullable Tls tls) {
  /** The default maximum request size: 20 MiB. */
  public static final int DEFAULT_MAX_FRAME_BYTES = 20 << 20;

  /** Creates options, throwing {@link IllegalArgumentException} unless all limits are positive. */
  public ListenOptions {
    positive("maxFrameBytes", maxFrameBytes);
    positive("maxConnections", maxConnections);
    positive("handshakeTimeout", handshakeTimeout.toNanos());
    positive("writeStallTimeout", writeStallTimeout.toNanos());
  }

  private static void positive(String name, long value) {
    if (value <= 0) {
      throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
    }
  }

  /** Returns the default options for listening at an endpoint. */
  public static ListenOptions at(Endpoint endpoint) {
    return new ListenOptions(
        endpoint,
        "",
        DEFAULT_MAX_FRAME_BYTES,
        16_384,
        Duration.ofSeconds(10),
        Duration.ofSeconds(30),
        null);
  }

  /** Returns a copy of these options with the given cluster ID. */
  public ListenOptions clusterId(String id) {
    return new ListenOptions(
        endpoint, id, maxFrameBytes, maxConnections, handshakeTimeout, writeStallTimeout, tls);
  }

  /** Returns a copy of these options with the given maximum request size. */
  public ListenOptions maxFrameBytes(int bytes) {
    return new ListenOptions(
        endpoint, clusterId, bytes, maxConnections, handshakeTimeout, writeStallTimeout, tls);
  }

  /** Returns a copy of these options with the given connection limit. */
  public ListenOptions maxConnections(int connections) {
    return new ListenOptions(
        endpoint, clusterId, maxFrameBytes, connections, handshakeTimeout, writeStallTimeout, tls);
  }

  /** Returns a copy of these options with the given handshake and write-stall timeouts. */
  public ListenOptions timeouts(Duration handshake, Duration writeStall) {
    return new ListenOptions(
        endpoint, clusterId, maxFrameBytes, maxConnections, handshake, writeStall, tls);
  }

  /** Returns a copy of these options that requires TLS, or uses plaintext if given null. */
  public ListenOptions tls(@Nullable Tls certificates) {
    return new ListenOptions(
        endpoint,
        clusterId,
        maxFrameBytes,
        maxConnections,
        handshakeTimeout,
        writeStallTimeout,
        certificates);
  }
}
