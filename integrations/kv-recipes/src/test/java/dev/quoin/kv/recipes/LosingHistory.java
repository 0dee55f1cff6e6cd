package dev.quoin.kv.recipes;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Watch;
import dev.quoin.kv.internal.watch.ExpiryReads;
import dev.quoin.kv.internal.watch.FetchingWatch;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;

/** A real history overflows only after many megabytes, so these watches claim it on demand. */
final class LosingHistory {
  private LosingHistory() {}

  /**
   * Returns a keyspace whose watches fail in place of each change for which {@code isLost} holds.
   */
  static Keyspace of(Keyspace keyspace, BooleanSupplier isLost) {
    return (Keyspace)
        proxy(
            (self, method, arguments) -> {
              if (method.getName().equals("typed")) {
                return InvocationHandler.invokeDefault(self, method, arguments);
              }
              Object result = invoke(method, keyspace, arguments);
              return result instanceof Watch watch ? of(watch, isLost) : result;
            },
            Keyspace.class,
            ExpiryReads.class);
  }

  private static Object of(Watch watch, BooleanSupplier isLost) {
    return proxy(
        (_, method, arguments) -> {
          Object next = invoke(method, watch, arguments);
          if (next instanceof Optional<?> change && change.isPresent() && isLost.getAsBoolean()) {
            throw KvException.notApplied(ErrorCode.HISTORY_GONE, "the watch fell behind");
          }
          return next;
        },
        FetchingWatch.class);
  }

  static Object proxy(InvocationHandler handler, Class<?>... types) {
    return Proxy.newProxyInstance(LosingHistory.class.getClassLoader(), types, handler);
  }

  static @Nullable Object invoke(Method method, Object target, Object @Nullable [] arguments) {
    return ReflectionSupport.invokeMethod(
        method, target, arguments == null ? new Object[0] : arguments);
  }
}
