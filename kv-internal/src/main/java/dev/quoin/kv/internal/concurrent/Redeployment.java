package dev.quoin.kv.internal.concurrent;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.runtime.ObjectMethods;
import java.util.List;

/** Lets the class loader of a stopped application be collected, if Quoin is part of it. */
public final class Redeployment {
  private Redeployment() {}

  /** Returns whether the loader of a class may end before the JVM does. */
  public static boolean mayUnload(Class<?> type) {
    return !ClassLoader.getSystemClassLoader().equals(type.getClassLoader());
  }

  /**
   * Call this after closing a store or client. JDK 17 keeps a strong reference to the last types
   * for which it has linked a record's methods, so this links those methods once more, for a JDK
   * class.
   */
  public static void releaseRecordClasses() {
    if (Runtime.version().feature() > 17 || !mayUnload(Redeployment.class)) {
      return;
    }
    try {
      for (String method : List.of("equals", "hashCode", "toString")) {
        var unused =
            ObjectMethods.bootstrap(
                MethodHandles.lookup(),
                method,
                MethodHandle.class,
                String.class,
                "value",
                MethodHandles.identity(String.class));
      }
    } catch (Throwable e) {
      System.getLogger(Redeployment.class.getName())
          .log(System.Logger.Level.DEBUG, "the JDK may retain the application's class loader", e);
    }
  }
}
