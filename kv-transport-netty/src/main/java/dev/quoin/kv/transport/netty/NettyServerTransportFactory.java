package dev.quoin.kv.transport.netty;

import dev.quoin.kv.internal.wiring.Wiring;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.util.Map;

/**
 * Creates the Netty server transport from settings: {@code threads}, {@code epoll} (true or false),
 * {@code default-keyspace}, {@code text-timeout-millis} and {@code held-bytes}. See the
 * corresponding methods of {@link NettyOptions.Builder}.
 */
public final class NettyServerTransportFactory implements ServerTransportFactory {
  private final NettyOptions base;

  /** Creates a factory with the default options. Also called by {@link java.util.ServiceLoader}. */
  public NettyServerTransportFactory() {
    this(NettyOptions.defaults());
  }

  /**
   * Creates a factory whose transports have these options. A setting may not contradict an option
   * that was set.
   */
  public NettyServerTransportFactory(NettyOptions options) {
    this.base = options;
  }

  @Override
  public String name() {
    return NettyTransport.NAME;
  }

  @Override
  public ServerTransport create(Platform platform, Map<String, String> settings) {
    ServerTransport transport = NettyTransport.server(base.forNode(platform, settings).build());
    return base.tls() == null ? transport : Wiring.requiringTls(transport, base);
  }
}
