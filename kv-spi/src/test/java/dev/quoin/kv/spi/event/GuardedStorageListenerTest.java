package dev.quoin.kv.spi.event;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GuardedStorageListenerTest {
  private static final Map<Class<?>, Object> ARGUMENTS =
      Map.of(
          long.class,
          7L,
          String.class,
          "message",
          Throwable.class,
          new IllegalStateException(),
          Path.class,
          Path.of("directory"),
          KvException.class,
          KvException.notApplied(ErrorCode.IO_ERROR, "failed"));

  private final List<String> events = new ArrayList<>();

  private StorageListener named(String name) {
    return (StorageListener)
        Proxy.newProxyInstance(
            StorageListener.class.getClassLoader(),
            new Class<?>[] {StorageListener.class},
            (proxy, method, arguments) -> {
              events.add(name + " " + method.getName() + Arrays.toString(arguments));
              return null;
            });
  }

  /** Returns a listener that throws as if compiled against another version of a dependency. */
  private StorageListener throwing() {
    return (StorageListener)
        Proxy.newProxyInstance(
            StorageListener.class.getClassLoader(),
            new Class<?>[] {StorageListener.class},
            (proxy, method, arguments) -> {
              events.add("thrown by " + method.getName());
              throw new NoSuchMethodError(method.getName());
            });
  }

  @Test
  void combinedStorageListenerNotifiesTheSecondListenerEvenIfTheFirstThrows() {
    StorageListener both = StorageListener.both(throwing(), named("second"));
    both.synced(7, 7);
    both.deviceFailed(Path.of("directory"), KvException.notApplied(ErrorCode.IO_ERROR, "failed"));
    assertThat(events).hasSize(4);
    assertThat(events.get(0)).isEqualTo("thrown by synced");
    assertThat(events.get(3)).startsWith("second deviceFailed");
  }

  @Test
  void addingExceptionHandlingToAStorageListenerTwiceReturnsTheSameWrapper() {
    StorageListener guarded = StorageListener.guarded(named("one"));
    assertThat(StorageListener.guarded(guarded)).isSameAs(guarded);
    assertThat(StorageListener.guarded(StorageListener.NONE)).isSameAs(StorageListener.NONE);
  }

  @Test
  void combinedListenerForwardsEveryEventToBothInOrder() throws Exception {
    StorageListener both = StorageListener.both(named("first"), named("second"));
    for (Method event : StorageListener.class.getMethods()) {
      if (Modifier.isStatic(event.getModifiers())) {
        continue;
      }
      Object[] arguments = Arrays.stream(event.getParameterTypes()).map(ARGUMENTS::get).toArray();
      assertThat(arguments).as("%s", event).doesNotContainNull();
      events.clear();
      event.invoke(both, arguments);
      String expected = event.getName() + Arrays.toString(arguments);
      assertThat(events).containsExactly("first " + expected, "second " + expected);
    }
  }
}
