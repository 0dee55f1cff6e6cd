package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Collections;
import java.util.IdentityHashMap;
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
 * Checks that a decorator passes every method of {@link StorageEngine} and {@link WriteBatch} on to
 * its engine, including the default methods, which the compiler lets it forget. Also run {@link
 * StorageEngineTck} on the decorated factory, which checks the results.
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

  @Test
  void marksOfABatchReachTheEngine(@TempDir Path directory) {
    Set<String> called = ConcurrentHashMap.newKeySet();
    try (StorageEngine engine =
            new ReferenceEngineFactory()
                .open(directory, Platform.system(), StorageListener.NONE, Map.of());
        StorageEngine decorator = decorate(recordingBatches(engine, called));
        WriteBatch batch = decorator.newBatch()) {
      batch.put(decorator.table("table"), Bytes.utf8("key"), Bytes.utf8("value"));
      batch.markAsRestored();
      batch.markAsExpiryChange();
      decorator.write(batch, Durability.BUFFERED);
    }
    assertThat(
            Stream.of("markAsRestored", "markAsExpiryChange")
                .filter(name -> !called.contains(name)))
        .as(
            "methods of WriteBatch that the decorator does not forward, and that a full store needs")
        .isEmpty();
  }

  private static StorageEngine recordingBatches(StorageEngine engine, Set<String> called) {
    Map<WriteBatch, WriteBatch> originals = Collections.synchronizedMap(new IdentityHashMap<>());
    return new ForwardingStorageEngine(engine) {
      @Override
      public WriteBatch newBatch() {
        WriteBatch batch = engine.newBatch();
        WriteBatch recording = recording(WriteBatch.class, batch, called);
        originals.put(recording, batch);
        return recording;
      }

      @Override
      public void write(WriteBatch batch, Durability durability) {
        engine.write(originals.getOrDefault(batch, batch), durability);
      }
    };
  }

  private boolean reaches(Method method, Path directory) {
    Set<String> called = ConcurrentHashMap.newKeySet();
    try (StorageEngine engine =
            new ReferenceEngineFactory()
                .open(directory, Platform.system(), StorageListener.NONE, Map.of());
        StorageEngine decorator = decorate(recording(StorageEngine.class, engine, called));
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

  private static <T> T recording(Class<T> type, T target, Set<String> called) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              called.add(method.getName());
              return ReflectionSupport.invokeMethod(
                  method, target, arguments == null ? new Object[0] : arguments);
            }));
  }
}
