package dev.quoin.kv.transport.grpc;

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
 * <p>It binds {@link ServerTransport}, {@link ClientTransport} and {@link PeerTransport} to those
 * of {@link GrpcTransport}. Each is created once, on first injection, in every {@link
 * com.google.inject.Stage}. The application must close the client and peer transports if it uses
 * them.
 */
public final class GrpcTransportModule extends AbstractModule {
  private final GrpcOptions options;

  /** Creates a module whose transports use the default options. */
  public GrpcTransportModule() {
    this(GrpcOptions.defaults());
  }

  /** Creates a module whose transports use the given options. */
  public GrpcTransportModule(GrpcOptions options) {
    this.options = options;
  }

  @Override
  protected void configure() {
    bind(ServerTransportFactory.class).toInstance(new GrpcServerTransportFactory(options));
    bind(PeerTransportFactory.class).toInstance(new GrpcPeerTransportFactory(options));
    bindOnce(ServerTransport.class, () -> GrpcTransport.server(options));
    bindOnce(ClientTransport.class, () -> GrpcTransport.client(options));
    bindOnce(PeerTransport.class, () -> GrpcTransport.peer(options));
  }

  /** Binds a lazy singleton. Stage.PRODUCTION would create a Guice singleton eagerly. */
  private <T> void bindOnce(Class<T> type, Supplier<T> factory) {
    Provider<T> provider = new Once<>(factory)::get;
    bind(type).toProvider(provider);
  }
}
