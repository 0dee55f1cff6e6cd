package dev.quoin.kv.client;

import com.google.inject.AbstractModule;
import com.google.inject.Provider;
import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.transport.ClientTransport;
import java.util.function.Supplier;

/**
 * A Guice module that binds {@link Kv} and {@link KvClient} to a single client. The client is built
 * on first injection, in every {@link com.google.inject.Stage}. The application must close the
 * client, which also closes its transport.
 *
 * <p>If the builder has no transport, the client uses the {@link ClientTransport} bound by another
 * module, which is not requested until the client is built.
 */
public final class KvClientModule extends AbstractModule {
  private final KvClientBuilder builder;

  /** Creates a module whose client is built by {@code builder}. */
  public KvClientModule(KvClientBuilder builder) {
    this.builder = builder;
  }

  @Override
  protected void configure() {
    // Not a Guice singleton, which Stage.PRODUCTION would create eagerly.
    Provider<KvClient> client = new Once<>(clientFactory())::get;
    bind(KvClient.class).toProvider(client);
    bind(Kv.class).to(KvClient.class);
  }

  private Supplier<KvClient> clientFactory() {
    if (builder.transport != null) {
      return builder::build;
    }
    Provider<ClientTransport> transport = getProvider(ClientTransport.class);
    return () -> builder.transport(transport.get()).build();
  }
}
