package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Checks that a decorator passes every method of {@link StorageEngine} on to its engine, including
 * the default methods, which the compiler lets it forget. Also run {@link StorageEngineTck} on the
 * decorated factory, which checks the results.
 */
public abstract class EngineDecoratorTck {
  /** Constructor for subclasses. */
  protected EngineDecoratorTck() {}

  /** Returns the decorator of an engine. */
  protected abstract StorageEngine decorate(StorageEngine engine);

  /**
   * Returns the names of the methods that the decorator answers by itself. By default, {@code
   * name}.
   */
  protected Set<String> answeredByItself() {
    return Set.of("name");
  }

  @Test
  void everyMethodReachesTheEngine(@TempDir Path directory) {
    Set<String> forgotten = new TreeSet<>();
    int number = 0;
    for (Method method : StorageEngine.class.getMethods()) {
      // Without forwarding, readConsistently reads from the decorator's snapshot, which is correct.
      // An engine need not return its directory or its failure, so neither does a decorator.
      if (!Set.of("readConsistently", "dataDirectory", "deviceFailure").contains(method.getName())
          && !answeredByItself().contains(method.getName())
          && !reaches(method, directory.resolve("engine" + number++))) {
        forgotten.add(method.getName());
      }
    }
    assertThat(forgotten)
        .as("methods that the decorator does not forward; extend ForwardingStorageEngine")
        .isEmpty();
  }

  private boolean reaches(Method method, Path directory) {
    Set<String> called = ConcurrentHashMap.newKeySet();
    try (StorageEngine engine =
            new ReferenceEngineFactory()
                .open(directory, Platform.system(), StorageListener.NONE, Map.of());
        StorageEngine decorator = decorate(recording(engine, called));
        WriteBatch batch = decorator.newBatch()) {
      Table table = decorator.table("table");
      batch.put(table, Bytes.utf8("key"), Bytes.utf8("value"));
      List<Object> samples =
          List.of(
              table,
              batch,
              "table",
              Bytes.utf8("key"),
              Durability.BUFFERED,
              ScanRange.all(),
              Path.of(directory + "-copy"));
      Object[] arguments =
          Stream.of(method.getParameterTypes())
              .map(type -> samples.stream().filter(type::isInstance).findFirst().orElseThrow())
              .toArray();
      called.clear();
      Object result = ReflectionSupport.invokeMethod(method, decorator, arguments);
      // A decorator may turn a single write into a batch.
      boolean isReached =
          called.contains(method.getName())
              || (Set.of("put", "delete").contains(method.getName()) && called.contains("write"));
      if (result instanceof AutoCloseable) {
        ReflectionSupport.invokeMethod(
            ReflectionSupport.findMethod(AutoCloseable.class, "close").orElseThrow(), result);
      }
      return isReached;
    }
  }

  private static StorageEngine recording(StorageEngine engine, Set<String> called) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              called.add(method.getName());
              return ReflectionSupport.invokeMethod(
                  method, engine, arguments == null ? new Object[0] : arguments);
            });
  }
}
