package dev.quoin.kv.transport.grpc.channel;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Opens gRPC channels with retries, idle mode and DNS service configuration disabled. Their
 * callbacks run directly on the event loop.
 */
public final class Channels implements AutoCloseable {
  /** Large enough for error details, which are sent in trailers. */
  private static final int MAX_HEADER_BYTES = 64 << 10;

  private static final long KEEP_ALIVE_TIMEOUT_SECONDS = 10;
  private static final long NEVER_IDLE_DAYS = 365;
  private static final long SHUTDOWN_TIMEOUT_SECONDS = 5;
  private static final System.Logger LOG = System.getLogger(Channels.class.getName());

  private final GrpcOptions options;
  private final EventLoops loops;
  private final boolean useProxy;
  private final Set<ManagedChannel> open = ConcurrentHashMap.newKeySet();

  /** If {@code useProxy} is true, channels use the JVM's HTTPS proxy, if one is configured. */
  public Channels(GrpcOptions options, EventLoops loops, boolean useProxy) {
    this.options = options;
    this.loops = loops;
    this.useProxy = useProxy;
  }

  /** Opens a channel. Throws {@code INVALID_ARGUMENT} if the host name is malformed. */
  public ManagedChannel open(Endpoint endpoint, Duration connectTimeout) {
    return open(endpoint, connectTimeout, options.tls(), loops.group());
  }

  /**
   * Opens a channel that uses {@code tls} instead of the TLS configuration in the options. It runs
   * on {@code loop}, and the handlers see the raw bytes of its sockets.
   */
  public ManagedChannel open(
      Endpoint endpoint,
      Duration connectTimeout,
      @Nullable Tls tls,
      EventLoopGroup loop,
      ChannelHandler... first) {
    open.removeIf(ManagedChannel::isTerminated);
    ManagedChannel channel = build(endpoint, connectTimeout, tls, loop, first);
    open.add(channel);
    return channel;
  }

  private ManagedChannel build(
      Endpoint endpoint,
      Duration connectTimeout,
      @Nullable Tls tls,
      EventLoopGroup loop,
      ChannelHandler[] first) {
    try {
      NettyChannelBuilder builder = NettyChannelBuilder.forTarget(target(endpoint));
      if (!useProxy) {
        builder.proxyDetector(node -> null);
      }
      if (tls == null) {
        builder.usePlaintext();
      } else {
        builder.sslContext(new ReloadingSslContext(tls, true));
      }
      return builder
          .intercept(RootContext.INTERCEPTOR)
          .eventLoopGroup(loop)
          .channelFactory(() -> loops.newClientChannel(first), InetSocketAddress.class)
          .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, millis(connectTimeout))
          .directExecutor()
          .offloadExecutor(options.platform().scheduler()::execute)
          .disableRetry()
          .disableServiceConfigLookUp()
          .idleTimeout(NEVER_IDLE_DAYS, TimeUnit.DAYS)
          .keepAliveTime(options.keepAlive().toNanos(), TimeUnit.NANOSECONDS)
          .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .maxInboundMessageSize(options.maxFrameBytes())
          .maxInboundMetadataSize(MAX_HEADER_BYTES)
          .build();
    } catch (IllegalArgumentException | URISyntaxException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "endpoint: " + endpoint + " (expected: host:port)", e);
    }
  }

  /** Builds the target URI, escaping the brackets and the zone separator of an IPv6 address. */
  private static String target(Endpoint endpoint) throws URISyntaxException {
    return new URI("dns", "", "/" + endpoint, null).toString();
  }

  /**
   * Shuts down all channels. Unless called on an event loop, waits for them to terminate, because
   * they need the event loops until then.
   */
  @Override
  public void close() {
    open.forEach(ManagedChannel::shutdownNow);
    if (loops.isCurrentThread()) {
      return;
    }
    try {
      for (ManagedChannel channel : open) {
        if (!channel.awaitTermination(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
          LOG.log(
              System.Logger.Level.WARNING, "gRPC channel did not terminate in time: {0}", channel);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static int millis(Duration timeout) {
    return (int) Math.max(1, Math.min(Integer.MAX_VALUE, timeout.toMillis()));
  }
}
