package dev.quoin.kv.client;

import com.google.inject.AbstractModule;
import com.google.inject.Injector;
import com.google.inject.Provider;
import com.google.inject.spi.HasDependencies;
import dev.quoin.kv.Kv;
import dev.quoin.kv.internal.wiring.IgnoredBindings;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.spi.transport.ClientTransport;
import java.util.HashMap;
import java.util.Map;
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
    Provider<Injector> injector = getProvider(Injector.class);
    Supplier<KvClient> factory = clientFactory();
    // Not a Guice singleton, which Stage.PRODUCTION would create eagerly.
    Provider<KvClient> client =
        new Once<>(() -> {
          warnOfIgnored(injector.get());
          return factory.get();
        })
            ::get;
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

  @SuppressWarnings("ReferenceEquality") // NONE is a single instance.
  private void warnOfIgnored(Injector injector) {
    Map<String, String> unset = new HashMap<>();
    if (builder.tracer == Tracer.NONE && builder.platform.tracer() == Tracer.NONE) {
      unset.put("Tracer", "KvClientBuilder.tracer for the client");
    }
    if (builder.givenListener == ClientListener.NONE) {
      unset.put("ClientListener", "KvClientBuilder.listener");
    }
    if (builder.credentials == null) {
      unset.put("Credentials", "KvClientBuilder.credentials");
    }
    IgnoredBindings.warn(
        injector.getBindings().keySet().stream()
            .filter(key -> key.getAnnotationType() == null)
            .map(key -> key.getTypeLiteral().getRawType()),
        injector.getAllBindings().values().stream()
            .filter(HasDependencies.class::isInstance)
            .flatMap(binding -> ((HasDependencies) binding).getDependencies().stream())
            .map(dependency -> dependency.getKey().getTypeLiteral().getRawType()),
        unset);
  }
}
