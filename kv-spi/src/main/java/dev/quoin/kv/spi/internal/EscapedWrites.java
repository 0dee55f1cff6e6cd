package dev.quoin.kv.spi.internal;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Warns about writes that a transaction function makes without its transaction. Such a write is not
 * rolled back, and is repeated when the function runs again. It is not rejected, because a program
 * may make it on purpose.
 */
public final class EscapedWrites {
  private static final Logger LOG = System.getLogger(EscapedWrites.class.getName());

  /** Bounds the memory and the log output of a program that generates keyspace names. */
  private static final int MAX_WARNINGS = 100;

  private static final ThreadLocal<Boolean> IN_FUNCTION = ThreadLocal.withInitial(() -> false);
  private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

  private EscapedWrites() {}

  /** Runs a transaction function, and reports the direct writes that it makes on this thread. */
  public static <T extends @Nullable Object> T detectIn(Supplier<T> function) {
    boolean outer = IN_FUNCTION.get();
    IN_FUNCTION.set(true);
    try {
      return function.get();
    } finally {
      IN_FUNCTION.set(outer);
    }
  }

  /** Called on the application's thread before each write through a keyspace. */
  public static void checkWrite(String keyspace) {
    if (IN_FUNCTION.get()) {
      warn("A write to keyspace " + keyspace);
    }
  }

  /** Called on the application's thread before each transaction. */
  public static void checkTransaction() {
    if (IN_FUNCTION.get()) {
      warn("A nested transaction");
    }
  }

  private static void warn(String write) {
    if (REPORTED.size() < MAX_WARNINGS && REPORTED.add(write)) {
      LOG.log(
          Level.WARNING,
          write
              + " inside transact() is not part of the transaction: it is not rolled back, and it is repeated on a retry. Write through the Transaction, or through typedKeyspace.in(tx). This warning is logged once.",
          new IllegalStateException("the write was made here"));
    }
  }
}
