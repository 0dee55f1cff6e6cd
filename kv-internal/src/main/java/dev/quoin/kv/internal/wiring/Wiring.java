package dev.quoin.kv.internal.wiring;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.NodeProbe;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.ServerTransport;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules by which options from code combine with a node's configuration. */
public final class Wiring {
  private Wiring() {}

  /** Returns the platform of the options, unless they left it at the default. */
  public static Platform platform(Platform ofOptions, Platform ofNode) {
    return ofOptions.equals(Platform.system()) ? ofNode : ofOptions;
  }

  /**
   * Opens the engine of an embedded store from the bindings of an injector.
   *
   * @param bound returns the instance of a bound type, or null
   * @param directory for a factory that has none of its own
   */
  public static StorageEngine openEmbedded(Function<Type, @Nullable Object> bound, Path directory) {
    var factory =
        (StorageEngineFactory) Objects.requireNonNull(bound.apply(StorageEngineFactory.class));
    StorageListener listener =
        listeners(bound).reduce(StorageListener::both).orElseGet(StorageListener::logging);
    EngineEvents meters = meters(bound);
    return factory.open(
        factory.defaultDirectory().orElse(directory),
        bound.apply(Platform.class) instanceof Platform platform ? platform : Platform.system(),
        meters == null ? listener : StorageListener.both(listener, meters),
        Map.of());
  }

  private static @Nullable EngineEvents meters(Function<Type, @Nullable Object> bound) {
    return bound.apply(EngineEvents.class) instanceof EngineEvents events && !events.isEmpty()
        ? events
        : null;
  }

  /** Returns the listeners that are bound directly or in a set. */
  private static Stream<StorageListener> listeners(Function<Type, @Nullable Object> bound) {
    record Multibound(Set<StorageListener> listeners) {}
    Type setType = Multibound.class.getRecordComponents()[0].getGenericType();
    return Stream.concat(
            bound.apply(setType) instanceof Set<?> set ? set.stream() : Stream.empty(),
            Stream.ofNullable(bound.apply(StorageListener.class)))
        .map(StorageListener.class::cast);
  }

  /** Returns whether an injector leaves an engine's module alone to open its engine. */
  public static boolean isUnchanged(
      Function<Type, @Nullable Object> bound, StorageEngineFactory own) {
    return own.equals(bound.apply(StorageEngineFactory.class))
        && bound.apply(Platform.class) == null
        && listeners(bound).findAny().isEmpty()
        && meters(bound) == null;
  }

  /** Returns the error for options whose TLS a node would ignore. */
  public static KvException tlsNotConfigured(Object options, String setting) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "the %s in the code have TLS, but %s is not set; a node reads its certificates from its configuration"
            .formatted(options.getClass().getSimpleName(), setting));
  }

  /** Returns a transport that rejects plaintext listeners, for options that have TLS. */
  public static ServerTransport requiringTls(ServerTransport transport, Object options) {
    return new ServerTransport() {
      @Override
      public String name() {
        return transport.name();
      }

      @Override
      public boolean hasTls() {
        return transport.hasTls();
      }

      @Override
      public Listener listen(ListenOptions listen, RequestHandler handler) {
        return transport.listen(checked(listen), handler);
      }

      @Override
      public Listener listen(ListenOptions listen, RequestHandler handler, NodeProbe node) {
        return transport.listen(checked(listen), handler, node);
      }

      private ListenOptions checked(ListenOptions listen) {
        if (listen.tls() == null) {
          throw tlsNotConfigured(options, "the tls block of the listener at " + listen.endpoint());
        }
        return listen;
      }
    };
  }
}
