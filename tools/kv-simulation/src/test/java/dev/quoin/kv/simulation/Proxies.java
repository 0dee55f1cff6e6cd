package dev.quoin.kv.simulation;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates proxies that intercept selected methods of a real object. */
final class Proxies {
  private Proxies() {}

  /** Replaces a method, and may call the original. */
  interface Interceptor {
    @Nullable Object call(Original original, @Nullable Object[] arguments) throws Throwable;
  }

  /** The intercepted method of the real object. */
  interface Original {
    @Nullable Object call(@Nullable Object... arguments) throws Throwable;
  }

  /** Returns a proxy for {@code real} that sends the named methods to their interceptors. */
  static <T> T intercept(Class<T> type, T real, Map<String, Interceptor> methods) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              Original original = given -> invoke(method, real, given);
              @Nullable Object[] all = arguments == null ? new Object[0] : arguments;
              Interceptor interceptor = methods.get(method.getName());
              return interceptor == null ? original.call(all) : interceptor.call(original, all);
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
