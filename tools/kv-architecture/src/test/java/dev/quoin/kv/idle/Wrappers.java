package dev.quoin.kv.idle;

import dev.quoin.kv.Keyspace;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** Wraps a store and each of its keyspaces, as an application might in order to trace its calls. */
final class Wrappers {
  private Wrappers() {}

  /** Returns a wrapper that forwards every call, but inherits {@link Keyspace#typed}. */
  static <T> T wrap(Class<T> type, T target) {
    InvocationHandler forwarding =
        (proxy, method, arguments) -> {
          try {
            if (method.getName().equals("typed")) {
              return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            Object result = method.invoke(target, arguments);
            return result instanceof Keyspace keyspace ? wrap(Keyspace.class, keyspace) : result;
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        };
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, forwarding));
  }
}
