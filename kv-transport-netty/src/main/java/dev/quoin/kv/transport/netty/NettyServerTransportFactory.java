package dev.quoin.kv.transport.netty;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SettingsReader;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.time.temporal.ChronoUnit;
import java.util.Map;

/**
 * Creates the Netty server transport from settings: {@code threads}, {@code epoll} (true or false),
 * {@code default-keyspace}, {@code text-timeout-millis} and {@code held-bytes}. See the
 * corresponding methods of {@link NettyOptions.Builder}.
 */
public final class NettyServerTransportFactory implements ServerTransportFactory {
  /** Creates the factory; called by {@link java.util.ServiceLoader}. */
  public NettyServerTransportFactory() {}

  @Override
  public String name() {
    return NettyTransport.NAME;
  }

  @Override
  public ServerTransport create(Platform platform, Map<String, String> settings) {
    NettyOptions.Builder options = NettyOptions.builder().platform(platform);
    new SettingsReader("transport " + name(), settings)
        .smallNumber("threads", options::threads)
        .flag("epoll", options::epoll)
        .text("default-keyspace", options::defaultKeyspace)
        .duration("text-timeout-millis", ChronoUnit.MILLIS, options::textTimeout)
        .size("held-bytes", options::heldBytes)
        .end();
    return NettyTransport.server(options.build());
  }
}
