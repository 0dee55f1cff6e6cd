package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.ListenOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Options for the gRPC transport. Immutable. For example: {@code
 * GrpcOptions.defaults().threads(2)}.
 *
 * @param platform the source of time, threads and randomness; request deadlines refer to its clock
 * @param threads the number of event loops of each client or listener; by default one per
 *     processor, up to 8
 * @param maxFrameBytes the largest response that a client accepts; 20 MiB by default. Requests are
 *     limited by {@link ListenOptions#maxFrameBytes}
 * @param clusterId the cluster that a client expects; nodes of other clusters refuse the
 *     connection. Empty by default, which accepts any cluster
 * @param keepAlive how long a connection may be silent before it is pinged; 30 seconds by default.
 *     A client waits 10 seconds for the response
 * @param defaultTimeout the timeout that a server applies to calls without a deadline; 10 seconds
 *     by default
 * @param tls the TLS configuration for a client or for connections between nodes, or null (the
 *     default) for plaintext. A listener for clients uses {@link ListenOptions#tls} instead
 */
public record GrpcOptions(
    Platform platform,
    int threads,
    int maxFrameBytes,
    String clusterId,
    Duration keepAlive,
    Duration defaultTimeout,
    @Nullable Tls tls) {
  private static final int MAX_THREADS = 8;

  /**
   * Validates the options.
   *
   * @throws IllegalArgumentException if a number or duration is not positive
   */
  public GrpcOptions {
    positive("threads", threads);
    positive("maxFrameBytes", maxFrameBytes);
    positive("keepAlive", keepAlive.toNanos());
    positive("defaultTimeout", defaultTimeout.toNanos());
  }

  private static void positive(String name, long value) {
    if (value <= 0) {
      throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
    }
  }

  /** Returns the default options, which use {@link Platform#system}. */
  public static GrpcOptions defaults() {
    return new GrpcOptions(
        Platform.system(),
        Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors()),
        ListenOptions.DEFAULT_MAX_FRAME_BYTES,
        "",
        Duration.ofSeconds(30),
        Duration.ofSeconds(10),
        null);
  }

  /** Returns a copy with the given platform. */
  public GrpcOptions platform(Platform other) {
    return new GrpcOptions(
        other, threads, maxFrameBytes, clusterId, keepAlive, defaultTimeout, tls);
  }

  /** Returns a copy with the given number of event loops. */
  public GrpcOptions threads(int number) {
    return new GrpcOptions(
        platform, number, maxFrameBytes, clusterId, keepAlive, defaultTimeout, tls);
  }

  /** Returns a copy with the given maximum response size. */
  public GrpcOptions maxFrameBytes(int bytes) {
    return new GrpcOptions(platform, threads, bytes, clusterId, keepAlive, defaultTimeout, tls);
  }

  /** Returns a copy for a client that connects only to the given cluster. */
  public GrpcOptions clusterId(String id) {
    return new GrpcOptions(platform, threads, maxFrameBytes, id, keepAlive, defaultTimeout, tls);
  }

  /** Returns a copy with the given keepalive interval. */
  public GrpcOptions keepAlive(Duration silence) {
    return new GrpcOptions(
        platform, threads, maxFrameBytes, clusterId, silence, defaultTimeout, tls);
  }

  /** Returns a copy with the given timeout for calls without a deadline. */
  public GrpcOptions defaultTimeout(Duration timeout) {
    return new GrpcOptions(platform, threads, maxFrameBytes, clusterId, keepAlive, timeout, tls);
  }

  /** Returns a copy with the given TLS configuration, or without TLS if it is null. */
  public GrpcOptions tls(@Nullable Tls certificates) {
    return new GrpcOptions(
        platform, threads, maxFrameBytes, clusterId, keepAlive, defaultTimeout, certificates);
  }
}
