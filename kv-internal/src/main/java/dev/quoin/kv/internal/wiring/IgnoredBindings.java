package dev.quoin.kv.internal.wiring;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Warns of Guice bindings that look like Quoin's settings, but that nothing reads. */
public final class IgnoredBindings {
  /** By name, because these types belong to modules that an application need not have. */
  private static final Map<String, String> READERS =
      Map.of(
          "MmapOptions", "the constructor of MmapStorageModule",
          "RocksOptions", "the constructor of RocksStorageModule",
          "LmdbOptions", "the constructor of LmdbStorageModule",
          "NettyOptions", "the constructor of NettyTransportModule",
          "GrpcOptions", "the constructor of GrpcTransportModule",
          "BatcherOptions", "KvClientBuilder.batching",
          "BreakerOptions", "KvClientBuilder.breaker",
          "BulkheadOptions", "KvClientBuilder.bulkhead",
          "PoolOptions", "KvClientBuilder.pool",
          "RetryOptions", "KvClientBuilder.retry");

  private IgnoredBindings() {}

  /**
   * Logs each such binding, unless the application injects it.
   *
   * @param bound the types that are bound without an annotation
   * @param injected the types that any binding depends on
   * @param more the simple names of further types that the caller ignores, with where they belong
   */
  public static void warn(
      Stream<Class<?>> bound, Stream<Class<?>> injected, Map<String, String> more) {
    Set<String> names = names(bound);
    Map<String, String> readers = new TreeMap<>(READERS);
    readers.putAll(more);
    if (!names.contains("EmbeddedKv")) {
      readers.put("EmbeddedOptions", "the node's settings, such as quoin.store.durability");
    }
    if (names.contains("KvMember")) {
      readers.put("NodeSettings", "KvMemberBuilder.setting");
      readers.put("NodeConfig", "KvMemberBuilder.setting");
      readers.put("ClientListener", "KvMemberBuilder.client");
    }
    readers.keySet().retainAll(names);
    readers.keySet().removeAll(names(injected));
    readers.forEach(IgnoredBindings::warn);
  }

  /** Logs that the binding of a type has no effect, and what to use instead. */
  public static void warn(String type, String instead) {
    System.getLogger(IgnoredBindings.class.getName())
        .log(
            System.Logger.Level.WARNING,
            "Quoin does not read the Guice binding of %s; it takes effect only through %s"
                .formatted(type, instead));
  }

  private static Set<String> names(Stream<Class<?>> types) {
    return types
        .filter(type -> type.getName().startsWith("dev.quoin.kv."))
        .map(Class::getSimpleName)
        .collect(Collectors.toSet());
  }
}
