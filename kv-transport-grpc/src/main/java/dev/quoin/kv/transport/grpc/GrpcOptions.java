package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.ListenOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How the transport works, beyond what its contract has a say in. Immutable; read as {@code
 * GrpcOptions.defaults().threads(2)}.
 *
 * @param platform its clock is the one on which the deadlines of requests are
 * @param threads how many event loops a client, or a listener, has; one for each processor, but no
 *     more than eight, unless told otherwise
 * @param maxFrameBytes the longest answer a client takes; 20 MiB unless told otherwise. The longest
 *     request is up to {@link ListenOptions#maxFrameBytes}
 * @param clusterId the cluster that a client means; a node of another one refuses it; empty unless
 *     told otherwise, for any
 * @param keepAlive after which silence the other side is asked whether it is still there; it is
 *     given 10 seconds to answer; 30 seconds unless told otherwise
 * @param defaultTimeout how much time a call has whose client sent no deadline; 10 seconds unless
 *     told otherwise
 * @param tls by which certificates a client, or all that nodes say to each other, speaks TLS; null,
 *     as it is unless told otherwise, for none. A listener for clients goes by {@link
 *     ListenOptions#tls}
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

  /** Refuses what makes no sense with an IllegalArgumentException. */
  public GrpcOptions {
    positive("threads", threads);
    positive("maxFrameBytes", maxFrameBytes);
    positive("keepAlive", keepAlive.toNanos());
    positive("defaultTimeout", defaultTimeout.toNanos());
  }

  /** Makes options without TLS. */
  public GrpcOptions(
      Platform platform,
      int threads,
      int maxFrameBytes,
      String clusterId,
      Duration keepAlive,
      Duration defaultTimeout) {
    this(platform, threads, maxFrameBytes, clusterId, keepAlive, defaultTimeout, null);
  }

  private static void positive(String name, long value) {
    if (value <= 0) {
      throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
    }
  }

  /** Returns what is used unless told otherwise, in the real world. */
  public static GrpcOptions defaults() {
    return new GrpcOptions(
        Platform.system(),
        Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors()),
        ListenOptions.DEFAULT_MAX_FRAME_BYTES,
        "",
        Duration.ofSeconds(30),
        Duration.ofSeconds(10));
  }

  /** Returns the same options in another world. */
  public GrpcOptions platform(Platform other) {
    return new GrpcOptions(
        other, threads, maxFrameBytes, clusterId, keepAlive, defaultTimeout, tls);
  }

  /** Returns the same options with another number of event loops. */
  public GrpcOptions threads(int number) {
    return new GrpcOptions(
        platform, number, maxFrameBytes, clusterId, keepAlive, defaultTimeout, tls);
  }

  /** Returns the same options with another limit for answers. */
  public GrpcOptions maxFrameBytes(int bytes) {
    return new GrpcOptions(platform, threads, bytes, clusterId, keepAlive, defaultTimeout, tls);
  }

  /** Returns the same options for a client that means one cluster. */
  public GrpcOptions clusterId(String id) {
    return new GrpcOptions(platform, threads, maxFrameBytes, id, keepAlive, defaultTimeout, tls);
  }

  /** Returns the same options with another patience with silence. */
  public GrpcOptions keepAlive(Duration silence) {
    return new GrpcOptions(
        platform, threads, maxFrameBytes, clusterId, silence, defaultTimeout, tls);
  }

  /** Returns the same options with another deadline for calls without one. */
  public GrpcOptions defaultTimeout(Duration timeout) {
    return new GrpcOptions(platform, threads, maxFrameBytes, clusterId, keepAlive, timeout, tls);
  }

  /** Returns the same options with other certificates, or null for no TLS. */
  public GrpcOptions tls(@Nullable Tls certificates) {
    return new GrpcOptions(
        platform, threads, maxFrameBytes, clusterId, keepAlive, defaultTimeout, certificates);
  }
}
