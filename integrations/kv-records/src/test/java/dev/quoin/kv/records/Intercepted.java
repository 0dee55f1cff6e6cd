package dev.quoin.kv.records;

import dev.quoin.kv.Kv;
import dev.quoin.kv.TransactionRequest;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;

/** Lets a test act between the steps of a call. */
final class Intercepted {
  private Intercepted() {}

  /** Returns a store that runs an action before it sends each conditional request. */
  @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
  static Kv beforeEachCommit(Kv kv, Consumer<TransactionRequest> action) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("equals")) {
            return proxy == arguments[0];
          } else if (arguments != null && arguments[0] instanceof TransactionRequest request) {
            action.accept(request);
          }
          try {
            return method.invoke(kv, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return (Kv)
        Proxy.newProxyInstance(Kv.class.getClassLoader(), new Class<?>[] {Kv.class}, handler);
  }
}
