package dev.quoin.kv.core;

import com.google.inject.AbstractModule;
import com.google.inject.Binding;
import com.google.inject.Injector;
import com.google.inject.Key;
import com.google.inject.Provider;
import com.google.inject.TypeLiteral;
import com.google.inject.spi.ElementSource;
import com.google.inject.spi.HasDependencies;
import com.google.inject.spi.LinkedKeyBinding;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.wiring.EngineEvents;
import dev.quoin.kv.internal.wiring.IgnoredBindings;
import dev.quoin.kv.internal.wiring.Wiring;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.trace.Tracer;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A Guice module that binds {@link Kv} and {@link EmbeddedKv} to one store. The store opens on
 * first injection, in every {@link com.google.inject.Stage}. The application must close the store,
 * which closes the engine.
 *
 * <p>As on a node, the engine comes from the bound {@link StorageEngineFactory}, which needs a
 * {@linkplain StorageEngineFactory#defaultDirectory directory}, and gets the bound {@link
 * StorageListener} and {@link Platform}. A bound {@link StorageEngine} is used as it is. The store
 * records spans with a bound {@link Tracer}, and {@linkplain EmbeddedKvMetrics metrics} in a bound
 * {@code MeterRegistry}, under the name {@code embedded}.
 */
public final class EmbeddedKvModule extends AbstractModule {
  private static final Set<String> BUNDLED =
      Set.of("MmapStorageModule", "RocksStorageModule", "LmdbStorageModule");

  private final @Nullable EmbeddedOptions given;

  /** Creates a module that opens the store with the bound options, or else the defaults. */
  public EmbeddedKvModule() {
    this.given = null;
  }

  /** Creates a module that opens the store with the given options. */
  public EmbeddedKvModule(EmbeddedOptions options) {
    this.given = options;
  }

  @Override
  protected void configure() {
    Provider<Injector> injector = getProvider(Injector.class);
    // Not a Guice singleton, which Stage.PRODUCTION would open eagerly.
    Provider<EmbeddedKv> store = new Once<>(() -> open(injector.get()))::get;
    bind(EmbeddedKv.class).toProvider(store);
    bind(Kv.class).to(EmbeddedKv.class);
    Provider<EngineEvents> events = new Once<>(() -> events(injector.get()))::get;
    bind(EngineEvents.class).toProvider(events);
  }

  private static EngineEvents events(Injector injector) {
    EngineEvents events = new EngineEvents();
    Object registry = registry(injector);
    if (registry != null) {
      events.add(EmbeddedKvMetrics.boundListener(registry));
    }
    return events;
  }

  /** Returns the bound registry, or null. Finds it by name, because Micrometer may be absent. */
  private static @Nullable Object registry(Injector injector) {
    for (Injector at = injector; at != null; at = at.getParent()) {
      for (Key<?> key : at.getBindings().keySet()) {
        if (key.getAnnotationType() == null
            && key.getTypeLiteral()
                .getRawType()
                .getName()
                .equals("io.micrometer.core.instrument.MeterRegistry")) {
          return injector.getInstance(key);
        }
      }
    }
    return null;
  }

  private EmbeddedKv open(Injector injector) {
    Function<Type, @Nullable Object> bound =
        type ->
            injector.getExistingBinding(Key.get(type)) == null
                ? null
                : injector.getInstance(Key.get(type));
    checkNothingIsIgnored(injector);
    EmbeddedOptions options = options((EmbeddedOptions) bound.apply(EmbeddedOptions.class));
    Platform platform =
        bound.apply(Platform.class) instanceof Platform it
            ? Wiring.platform(options.platform(), it)
            : options.platform();
    if (bound.apply(Tracer.class) instanceof Tracer tracer) {
      platform = platform.withTracer(tracer);
    }
    StorageEngine engine =
        bound.apply(StorageEngine.class) instanceof StorageEngine it
            ? it
            : Wiring.openEmbedded(bound, directory(injector));
    Object registry = registry(injector);
    EmbeddedKv kv = EmbeddedKv.open(engine, options.platform(platform));
    if (registry != null) {
      EmbeddedKvMetrics.observeBound(kv, registry);
    }
    return kv;
  }

  private EmbeddedOptions options(@Nullable EmbeddedOptions bound) {
    if (given == null) {
      return bound == null ? EmbeddedOptions.defaults() : bound;
    }
    if (bound != null && !bound.equals(given)) {
      IgnoredBindings.warn("EmbeddedOptions", "new EmbeddedKvModule(), without other options");
    }
    return given;
  }

  private static Path directory(Injector injector) {
    Binding<StorageEngineFactory> factory =
        injector.getExistingBinding(Key.get(StorageEngineFactory.class));
    if (factory == null) {
      throw invalid(
          "EmbeddedKvModule has no engine; install a module such as new MmapStorageModule(MmapOptions.at(directory))");
    }
    return factory
        .getProvider()
        .get()
        .defaultDirectory()
        .orElseThrow(() ->
            invalid(
                "%s chooses an engine without a directory, which EmbeddedKvModule needs; create the module or the factory with options, as in RocksOptions.at(directory), or override defaultDirectory() in a factory of your own"
                    .formatted(modules(factory).get(0))));
  }

  private static void checkNothingIsIgnored(Injector injector) {
    // An engine's modules with and without options bind different keys, so neither replaces the
    // other.
    List<List<String>> engines =
        injector.findBindingsByType(TypeLiteral.get(StorageEngineFactory.class)).stream()
            .filter(
                it -> String.valueOf(it.getKey().getAnnotationType()).contains("OptionalBinder"))
            .map(EmbeddedKvModule::modules)
            .toList();
    if (engines.size() > 1
        && engines.stream().allMatch(it -> it.contains("Modules$OverrideModule"))) {
      throw invalid(
          "%s and %s both choose the engine; give options to both, so that one overrides the other"
              .formatted(engines.get(0).get(0), engines.get(1).get(0)));
    }
    checkFactoryIsUsed(injector);
    IgnoredBindings.warn(
        injector.getBindings().keySet().stream()
            .filter(key -> key.getAnnotationType() == null)
            .map(key -> key.getTypeLiteral().getRawType()),
        injector.getAllBindings().values().stream()
            .filter(HasDependencies.class::isInstance)
            .flatMap(binding -> ((HasDependencies) binding).getDependencies().stream())
            .map(dependency -> dependency.getKey().getTypeLiteral().getRawType()),
        Map.of());
    boolean hasNode =
        injector.getAllBindings().keySet().stream()
            .anyMatch(
                key -> key.getTypeLiteral().getRawType().getSimpleName().equals("NodeBuilder"));
    for (Class<?> layer : List.of(ConsensusFactory.class, PhysicalLogFactory.class)) {
      Binding<?> binding = injector.getExistingBinding(Key.get(layer));
      if (binding != null && !hasNode) {
        throw invalid(
            "%s would have no effect: it binds %s, but EmbeddedKvModule replicates nothing; remove it, or use KvMemberModule"
                .formatted(modules(binding).get(0), layer.getSimpleName()));
      }
    }
  }

  /** Rejects the application's own factory beside an engine that cannot have come from it. */
  private static void checkFactoryIsUsed(Injector injector) {
    Binding<?> engine = injector.getExistingBinding(Key.get(StorageEngine.class));
    Binding<?> factory = injector.getExistingBinding(Key.get(StorageEngineFactory.class));
    if (engine == null || factory == null || engine instanceof LinkedKeyBinding) {
      return;
    }
    String engineModule = modules(engine).get(0);
    String factoryModule = modules(factory).get(0);
    boolean mayUseFactory =
        engineModule.equals(factoryModule)
            || BUNDLED.contains(engineModule)
            || (engine instanceof HasDependencies it && !it.getDependencies().isEmpty());
    if (!mayUseFactory && !BUNDLED.contains(factoryModule)) {
      throw invalid(
          "%s would have no effect: it binds StorageEngineFactory, but %s binds the StorageEngine itself; remove one of them"
              .formatted(factoryModule, engineModule));
    }
  }

  /** Returns the names of the module that declared a binding, and of those that installed it. */
  private static List<String> modules(Binding<?> binding) {
    Deque<String> names = new ArrayDeque<>();
    for (Object at = binding.getSource();
        at instanceof ElementSource source;
        at = source.getOriginalElementSource()) {
      List<String> level = source.getModuleClassNames();
      for (int i = level.size() - 1; i >= 0; i--) {
        names.push(level.get(i).substring(level.get(i).lastIndexOf('.') + 1));
      }
    }
    names.removeIf(name -> name.contains("OptionalBinder"));
    names.add("a module");
    return List.copyOf(names);
  }

  private static KvException invalid(String message) {
    return KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message);
  }
}
