package dev.quoin.kv.server;

import com.google.inject.Binding;
import com.google.inject.CreationException;
import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.inject.Key;
import com.google.inject.Module;
import com.google.inject.Stage;
import com.google.inject.TypeLiteral;
import com.google.inject.spi.Element;
import com.google.inject.spi.ElementSource;
import com.google.inject.spi.Elements;
import com.google.inject.spi.HasDependencies;
import com.google.inject.util.Modules;
import com.google.inject.util.Types;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.internal.wiring.IgnoredBindings;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads the parts of a node from a Guice injector, by the rules that {@link NodeModule} lists. */
final class BoundParts {
  private static final Map<Class<?>, String> LAYERS =
      Map.of(
          StorageEngineFactory.class, "engine",
          PhysicalLogFactory.class, "log",
          ServerTransportFactory.class, "transport",
          PeerTransportFactory.class, "peer transport",
          ConsensusFactory.class, "consensus");

  private final Injector injector;

  BoundParts(Injector injector) {
    this.injector = injector;
  }

  /** Returns the parts that modules bind in an injector that exists only for one node. */
  static BoundParts of(Module... modules) {
    BoundParts bound = new BoundParts(createInjector(modules));
    bound.checkNoOtherStore();
    return bound;
  }

  /** Reports two modules that choose the same layer like any other contradiction. */
  private static Injector createInjector(Module... modules) {
    try {
      return Guice.createInjector(
          Stage.PRODUCTION, Modules.override(new NodeModule()).with(modules));
    } catch (CreationException e) {
      Map<Key<?>, String> sources = new HashMap<>();
      for (Element element : Elements.getElements(Stage.TOOL, modules)) {
        if (element instanceof Binding<?> binding) {
          String layer = LAYERS.get(binding.getKey().getTypeLiteral().getRawType());
          String other = sources.putIfAbsent(binding.getKey(), source(binding));
          if (layer != null && other != null && !other.equals(source(binding))) {
            throw Layer.bothChoose(other, source(binding), layer);
          }
        }
      }
      throw e;
    }
  }

  /** Returns a new builder with the bound components, or with the application's own parts. */
  NodeBuilder builder() {
    NodeBuilder node = Node.builder();
    List<Binding<NodeParts>> parts = bindings(NodeParts.class);
    if (parts.isEmpty()) {
      addTo(node);
      return node;
    }
    add(node.consensus, ConsensusFactory.class, Consensus.class);
    return node.parts(parts.get(0).getProvider().get());
  }

  void addTo(NodeBuilder node) {
    add(node.engines, StorageEngineFactory.class, StorageEngine.class);
    add(node.logs, PhysicalLogFactory.class, PhysicalLog.class);
    add(node.transports, ServerTransportFactory.class, ServerTransport.class);
    add(node.peers, PeerTransportFactory.class, PeerTransport.class);
    add(node.consensus, ConsensusFactory.class, Consensus.class);
    listeners(DispatchListener.class).forEach(node::dispatchListener);
    listeners(StorageListener.class).forEach(node::storageListener);
    node.clusterListeners.addAll(listeners(ClusterListener.class));
    bindings(ClusterListener.class).forEach(it -> node.clusterListenerSource = source(it));
    for (Binding<Platform> binding : bindings(Platform.class)) {
      Platform platform = binding.getProvider().get();
      if (!platform.equals(Platform.system())) {
        node.platform(source(binding), platform);
      }
    }
    bindings(Tracer.class).forEach(it -> node.tracer(it.getProvider().get()));
    bindings(NodeConfig.class).forEach(it -> node.boundConfig = it.getProvider()::get);
    for (Binding<NodeSettings> binding : bindings(NodeSettings.class)) {
      node.boundConfig = () -> binding.getProvider().get().config();
      node.bindsSettings = true;
    }
    IgnoredBindings.warn(
        injector.getBindings().keySet().stream()
            .filter(key -> key.getAnnotationType() == null)
            .map(key -> key.getTypeLiteral().getRawType()),
        injector.getAllBindings().values().stream()
            .filter(HasDependencies.class::isInstance)
            .flatMap(binding -> ((HasDependencies) binding).getDependencies().stream())
            .map(dependency -> dependency.getKey().getTypeLiteral().getRawType()),
        Map.of());
  }

  private <L> List<L> listeners(Class<L> type) {
    List<L> listeners = new ArrayList<>(set(type));
    bindings(type).forEach(it -> listeners.add(it.getProvider().get()));
    return listeners;
  }

  private <F> void add(Layer<F> layer, Class<F> factory, Class<?> product) {
    layer.offer(set(factory));
    for (Binding<F> binding : factories(factory, product)) {
      boolean isIncidental =
          factory == PeerTransportFactory.class && comesWithClientTransport(binding);
      layer.choose(source(binding), binding.getProvider().get(), isIncidental);
    }
  }

  /**
   * Returns whether a peer transport is part of a whole transport, which also serves clients. An
   * application may spread its transport over several modules.
   */
  private boolean comesWithClientTransport(Binding<?> peers) {
    return Stream.<Class<?>>of(
            ServerTransportFactory.class, ServerTransport.class, ClientTransport.class)
        .flatMap(type -> bindings(type, key -> true).stream())
        .anyMatch(other -> module(other).equals(module(peers)) || !isBundled(other));
  }

  /**
   * Returns the bindings that choose a factory, and rejects a product that the node would ignore.
   */
  private <F> List<Binding<F>> factories(Class<F> factory, Class<?> product) {
    List<Binding<F>> factories = bindings(factory);
    // An engine's module binds its key through an OptionalBinder, unless the key is overridden.
    List<Binding<F>> optional =
        bindings(
            factory, key -> String.valueOf(key.getAnnotationType()).contains("OptionalBinder"));
    if (!factories.isEmpty()
        && optional.stream().map(BoundParts::source).anyMatch(source(factories.get(0))::equals)) {
      factories = optional;
    }
    for (Binding<?> own : bindings(product)) {
      boolean hasOwnFactory =
          factories.isEmpty()
              ? !set(factory).isEmpty()
              : factories.stream().anyMatch(it -> !isBundled(it));
      if (!isBundled(own)
          && !hasOwnFactory
          && (factories.isEmpty() || !isInjected(own.getKey()::equals))) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "%s would have no effect: it binds %s, but a node creates its own from %s; bind %s instead"
                .formatted(
                    source(own),
                    product.getSimpleName(),
                    factories.isEmpty()
                        ? "its configuration"
                        : "the factory of " + source(factories.get(0)),
                    factory.getSimpleName()));
      }
    }
    return factories;
  }

  private static boolean isBundled(Binding<?> binding) {
    return module(binding).matches("dev\\.quoin\\.kv\\.(storage|transport)\\.\\w+\\.\\w+Module");
  }

  /** Returns whether any other binding depends on one of some keys. */
  private boolean isInjected(Predicate<Key<?>> keys) {
    return injector.getAllBindings().values().stream()
        .filter(binding -> !keys.test(binding.getKey()) && binding instanceof HasDependencies)
        .flatMap(binding -> ((HasDependencies) binding).getDependencies().stream())
        .anyMatch(dependency -> keys.test(dependency.getKey()));
  }

  /** Rejects a store or client that nothing in the node's own injector could ever use. */
  private void checkNoOtherStore() {
    List<Binding<Kv>> stores = bindings(Kv.class);
    if (!stores.isEmpty() && !isInjected(BoundParts::isStore)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s would have no effect: it binds Kv, which Node.start neither uses nor returns; install it in the application's injector instead"
              .formatted(source(stores.get(0))));
    }
  }

  private static boolean isStore(Key<?> key) {
    return Kv.class.isAssignableFrom(key.getTypeLiteral().getRawType());
  }

  private <T> List<Binding<T>> bindings(Class<T> type) {
    return bindings(type, key -> key.getAnnotationType() == null);
  }

  private <T> List<Binding<T>> bindings(Class<T> type, Predicate<Key<T>> keys) {
    return Stream.iterate(injector, Objects::nonNull, Injector::getParent)
        .flatMap(level -> level.findBindingsByType(TypeLiteral.get(type)).stream())
        .filter(binding -> keys.test(binding.getKey()))
        .toList();
  }

  /** Returns the elements of a type's {@code Multibinder}, which need not exist. */
  @SuppressWarnings("unchecked") // The key is that of a Set<T>.
  private <T> Set<T> set(Class<T> type) {
    Binding<?> binding = injector.getExistingBinding(Key.get(Types.setOf(type)));
    return binding == null ? Set.of() : (Set<T>) binding.getProvider().get();
  }

  /** Returns the name of the module that declared a binding, without its package. */
  private static String source(Binding<?> binding) {
    String module = module(binding);
    return module.substring(module.lastIndexOf('.') + 1);
  }

  private static String module(Binding<?> binding) {
    if (!(binding.getSource() instanceof ElementSource source)) {
      return "a module";
    }
    ElementSource original = source;
    while (original.getOriginalElementSource() != null) {
      original = original.getOriginalElementSource();
    }
    return original.getModuleClassNames().stream()
        .filter(name -> !name.startsWith("com.google.inject."))
        .findFirst()
        .orElse("a module");
  }
}
