package dev.quoin.kv.member;

import com.google.inject.AbstractModule;
import com.google.inject.Binding;
import com.google.inject.Injector;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A Guice module that binds {@link KvMember}, and {@link Kv} and {@link KvClient} to its client.
 * The member starts on first injection, in every {@link com.google.inject.Stage}. The application
 * must close the member or its {@code Kv}.
 *
 * <p>The node takes its components from the other modules, by the rules of {@link NodeModule}. The
 * client uses the bound {@link ClientTransport}, if any, and the member notifies each {@link
 * MemberListener} that is bound directly or in a {@code Multibinder}.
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
    Provider<Injector> injector = getProvider(Injector.class);
    OptionalBinder.newOptionalBinder(binder(), ClientTransport.class);
    Provider<NodeBuilder> node = getProvider(NodeBuilder.class);
    Provider<Optional<ClientTransport>> transport = getProvider(new Key<>() {});
    // Not a Guice singleton, which Stage.PRODUCTION would create eagerly.
    Provider<KvMember> member =
        new Once<>(() ->
            builder.start(
                node.get(), () -> transport.get().orElse(null), listeners(injector.get())))
            ::get;
    Provider<KvClient> client = () -> member.get().kv();
    bind(KvMember.class).toProvider(member);
    bind(KvClient.class).toProvider(client);
    bind(Kv.class).to(KvClient.class);
  }

  private static List<MemberListener> listeners(Injector injector) {
    Binding<MemberListener> one = injector.getExistingBinding(Key.get(MemberListener.class));
    Binding<Set<MemberListener>> set = injector.getExistingBinding(new Key<>() {});
    List<MemberListener> all = new ArrayList<>(set == null ? Set.of() : set.getProvider().get());
    if (one != null) {
      all.add(one.getProvider().get());
    }
    return all;
  }
}
