package dev.quoin.kv.member;

import com.google.inject.AbstractModule;
import com.google.inject.Key;
import com.google.inject.Provider;
import com.google.inject.multibindings.OptionalBinder;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.NodeBuilder;
import dev.quoin.kv.server.NodeBuilderModule;
import dev.quoin.kv.server.NodeModule;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.transport.ClientTransport;
import java.util.Optional;

/**
 * A Guice module that binds {@link KvMember}, and {@link Kv} and {@link KvClient} to its client.
 * The member starts on first injection, in every {@link com.google.inject.Stage}. The application
 * must close the member or its {@code Kv}.
 *
 * <p>The node takes its components from the other modules, by the rules of {@link NodeModule}. The
 * client uses the bound {@link ClientTransport}, if any, and the member notifies a bound {@link
 * MemberListener}.
 */
public final class KvMemberModule extends AbstractModule {
  private final KvMemberBuilder builder;

  /** Creates a module whose member is started by {@code builder}. */
  public KvMemberModule(KvMemberBuilder builder) {
    this.builder = builder;
  }

  @Override
  protected void configure() {
    if (builder.parts != null || builder.clientTransport != null) {
      addError(
          "KvMemberModule takes the node's parts and the client's transport from other modules;"
              + " remove parts(…) and clientTransport(…) from its builder");
    }
    install(new NodeBuilderModule());
    OptionalBinder.newOptionalBinder(binder(), ClientTransport.class);
    Provider<NodeBuilder> node = getProvider(NodeBuilder.class);
    Provider<Optional<ClientTransport>> transport = getProvider(new Key<>() {});
    OptionalBinder.newOptionalBinder(binder(), MemberListener.class);
    Provider<Optional<MemberListener>> listener = getProvider(new Key<>() {});
    // Not a Guice singleton, which Stage.PRODUCTION would create eagerly.
    Provider<KvMember> member =
        new Once<>(
                () ->
                    builder.start(
                        node.get(),
                        () -> transport.get().orElse(null),
                        listener.get().stream().toList()))
            ::get;
    Provider<KvClient> client = () -> member.get().kv();
    bind(KvMember.class).toProvider(member);
    bind(KvClient.class).toProvider(client);
    bind(Kv.class).to(KvClient.class);
  }
}
