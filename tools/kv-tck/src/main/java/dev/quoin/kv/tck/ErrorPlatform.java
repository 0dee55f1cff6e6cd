package dev.quoin.kv.tck;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.RandomSource;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.WritableMap;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A platform that throws an {@link Error} once at every point of the code that calls it. A point is
 * a call stack, either before the call or after it has taken effect. Dynamic proxies ensure that no
 * method of the platform is left out.
 */
final class ErrorPlatform {
  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private final Platform platform;
  private final int depth;
  private final Set<String> visited;
  private final Set<Path> files = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Thread victim;
  private volatile Function<String, Error> errors = OutOfMemoryError::new;
  private volatile @Nullable Error thrown;
  private volatile boolean frozen;

  /**
   * Wraps a platform.
   *
   * @param depth the number of stack frames that distinguish points
   * @param visited the points that have had their error, to which this platform adds
   */
  ErrorPlatform(Platform real, int depth, Set<String> visited) {
    this.depth = depth;
    this.visited = visited;
    this.platform =
        new Platform(
            wrap(Clock.class, real.clock()),
            wrap(Scheduler.class, real.scheduler()),
            wrap(RandomSource.class, real.random()),
            wrap(FileStore.class, real.files()));
  }

  Platform platform() {
    return platform;
  }

  /** Throws one error, at the next new point that the current thread reaches. */
  void arm(Function<String, Error> factory) {
    errors = factory;
    victim = Thread.currentThread();
  }

  @Nullable Error thrown() {
    return thrown;
  }

  /** Fails all further file operations, so that closing leaves the files as a crash would. */
  void freezeFiles() {
    frozen = true;
  }

  /** Returns the total size of the files that the store has accessed through this platform. */
  long fileBytes() {
    return files.stream().mapToLong(file -> file.toFile().length()).sum();
  }

  @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
  private <T> T wrap(Class<T> type, Object target) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, given) -> {
              Object[] arguments = given == null ? new Object[0] : given;
              return method.getName().equals("equals")
                  ? proxy == arguments[0]
                  : call(target, method, arguments);
            }));
  }

  private @Nullable Object call(Object target, Method method, Object[] arguments) throws Throwable {
    if (frozen
        && !method.getName().equals("close")
        && List.of(method.getExceptionTypes()).contains(IOException.class)) {
      throw new IOException("simulated crash");
    }
    for (Object argument : arguments) {
      if (argument instanceof Path path) {
        files.add(path);
      }
    }
    String point = Thread.currentThread().equals(victim) ? point(method) : null;
    if (point != null) {
      visit("before " + point);
    }
    Object result;
    try {
      // Nothing here loses power, so a sync would only cost time.
      result = method.getName().startsWith("sync") ? null : method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
    Class<?> type = method.getReturnType();
    boolean hasEffect =
        type == void.class || target instanceof WritableMap || type == Scheduler.Cancellable.class;
    if (point != null && hasEffect) {
      visit("after " + point);
    }
    boolean isService =
        type.isInterface() && type.getPackageName().equals(Platform.class.getPackageName());
    return result != null && isService ? wrap(type, result) : result;
  }

  private String point(Method method) {
    return method.getName()
        + STACK.walk(frames ->
            frames
                .filter(frame -> isUnderTest(frame.getDeclaringClass()))
                .limit(depth)
                .map(frame -> " < " + frame.getFileName() + ":" + frame.getLineNumber())
                .collect(Collectors.joining()));
  }

  private static boolean isUnderTest(Class<?> type) {
    return type.getClassLoader() != null
        && type != VirtualTime.class
        && !Proxy.isProxyClass(type)
        && !type.getPackageName().equals(ErrorPlatform.class.getPackageName());
  }

  private void visit(String point) {
    if (visited.add(point)) {
      Error error = errors.apply("injected " + point);
      victim = null;
      thrown = error;
      throw error;
    }
  }
}
