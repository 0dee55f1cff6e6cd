package dev.quoin.kv.testkit;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Things that do what others do, but for some of their methods. */
final class Changed {
  private Changed() {}

  /** What a method does instead; it may call the one it stands for. */
  interface Instead {
    @Nullable Object call(Original original, @Nullable Object[] arguments) throws Throwable;
  }

  /** The method it stands for. */
  interface Original {
    @Nullable Object call(@Nullable Object... arguments) throws Throwable;
  }

  /** Returns what does as {@code real} does, but for the methods of these names. */
  static <T> T of(Class<T> type, T real, Map<String, Instead> methods) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              Original original = given -> invoke(method, real, given);
              @Nullable Object[] all = arguments == null ? new Object[0] : arguments;
              Instead instead = methods.get(method.getName());
              return instead == null ? original.call(all) : instead.call(original, all);
            }));
  }

  private static @Nullable Object invoke(Method method, Object real, @Nullable Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(real, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
