package dev.quoin.kv.transport.grpc;

import com.google.inject.AbstractModule;
import com.google.inject.Provider;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.ServerTransport;
import java.util.function.Supplier;

/**
 * A Guice module that binds {@link ServerTransport}, {@link ClientTransport} and {@link
 * PeerTransport} to those of {@link GrpcTransport}. Each is created once, on first injection, in
 * every {@link com.google.inject.Stage}. The application must close the client and peer transports
 * if it uses them.
 */
public final class GrpcTransportModule extends AbstractModule {
  private final GrpcOptions options;

  /** Creates a module whose transports use the given options. */
  public GrpcTransportModule(GrpcOptions options) {
    this.options = options;
  }

  @Override
  protected void configure() {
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
