package dev.quoin.kv.transport.netty;

import com.google.inject.AbstractModule;
import com.google.inject.Provider;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.util.function.Supplier;

/**
 * A Guice module that chooses this transport for a client, a node or a member of a cluster.
 *
 * <p>It binds the {@link ServerTransport}, {@link ClientTransport} and {@link PeerTransport} of
 * {@link NettyTransport}. Each is a singleton that is created on first use, in every {@link
 * com.google.inject.Stage}. The application must close the client and peer transports that it
 * obtains.
 */
public final class NettyTransportModule extends AbstractModule {
  private final NettyOptions options;

  /** Creates a module whose transports use the default options. */
  public NettyTransportModule() {
    this(NettyOptions.defaults());
  }

  /** Creates a module whose transports use the given options. */
  public NettyTransportModule(NettyOptions options) {
    this.options = options;
  }

  @Override
  protected void configure() {
    bind(ServerTransportFactory.class).toInstance(new NettyServerTransportFactory(options));
    bind(PeerTransportFactory.class).toInstance(new NettyPeerTransportFactory(options));
    bindOnce(ServerTransport.class, () -> NettyTransport.server(options));
    bindOnce(ClientTransport.class, () -> NettyTransport.client(options));
    bindOnce(PeerTransport.class, () -> NettyTransport.peer(options));
  }

  /** Binds a lazy singleton. Guice's own singletons are created eagerly in Stage.PRODUCTION. */
  private <T> void bindOnce(Class<T> type, Supplier<T> factory) {
    Provider<T> provider = new Once<>(factory)::get;
    bind(type).toProvider(provider);
  }
}
