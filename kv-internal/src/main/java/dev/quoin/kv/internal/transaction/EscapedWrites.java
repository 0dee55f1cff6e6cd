package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.Bytes;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Warns about writes that a transaction function makes without its transaction. Such a write is not
 * rolled back, and is repeated when the function runs again. It is not rejected, because a program
 * may make it on purpose.
 *
 * <p>The same goes for a key that the function reads without its transaction and then writes with
 * it. The commit does not validate that read, so it may overwrite a concurrent update.
 */
public final class EscapedWrites {
  private static final Logger LOG = System.getLogger(EscapedWrites.class.getName());

  /** Bounds the memory and the log output of a program that generates keyspace names. */
  private static final int MAX_WARNINGS = 100;

  /** The reads of the function that this thread is running; null during an intended write. */
  private static final ScopedValue<@Nullable Reads> IN_FUNCTION = ScopedValue.newInstance();

  private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

  private EscapedWrites() {}

  /** A transaction that can check a write before it is made. */
  public interface Checker {
    /**
     * Warns as a put of this key would now. A layer calls this before it reads an entry only in
     * order to replace it, because that read validates nothing that its caller has seen.
     */
    void checkOverwrite(String keyspace, Bytes key);
  }

  /** The first keys that one function has read through a keyspace. Thread-safe. */
  public static final class Reads {
    private static final int MAX_KEYS = 4_096;

    private record Read(String keyspace, Bytes key) {}

    /** The owner of the store in which each key was last read. */
    private final Map<Read, Object> owners = new ConcurrentHashMap<>();

    private void add(Object owner, String keyspace, Bytes key) {
      if (owners.size() < MAX_KEYS) {
        owners.put(new Read(keyspace, key), owner);
      }
    }

    /** Returns the owner of the store in which a key was read, or null if it was not. */
    public @Nullable Object ownerOf(String keyspace, Bytes key) {
      return owners.get(new Read(keyspace, key));
    }
  }

  /** Runs a transaction function, and reports the direct writes that it makes on this thread. */
  public static <T extends @Nullable Object> T detectIn(Reads reads, Supplier<T> function) {
    return ScopedValue.where(IN_FUNCTION, reads).call(function::get);
  }

  /** Makes reads whose results the application does not see, so that they cause no warning. */
  public static <T> T unrecorded(Supplier<T> reads) {
    return runningFunction() == null ? reads.get() : detectIn(new Reads(), reads);
  }

  /** Makes a write that is meant to be no part of a transaction, so that it causes no warning. */
  public static <T> T intended(Supplier<T> write) {
    return ScopedValue.where(IN_FUNCTION, null).call(write::get);
  }

  /** Called on the application's thread before each write through a keyspace. */
  public static void checkWrite(String keyspace) {
    if (runningFunction() != null) {
      warn("A write to keyspace " + keyspace);
    }
  }

  /** Called on the application's thread before each transaction. */
  public static void checkTransaction() {
    if (runningFunction() != null) {
      warn("A nested transaction");
    }
  }

  /** Called on the application's thread before each read of a key through a keyspace. */
  public static void recordRead(Object owner, String keyspace, Bytes key) {
    Reads reads = runningFunction();
    if (reads != null) {
      reads.add(owner, keyspace, key);
    }
  }

  /** Like {@link #recordRead}, for several keys. */
  public static void recordReads(Object owner, String keyspace, Collection<Bytes> keys) {
    Reads reads = runningFunction();
    if (reads != null) {
      keys.forEach(key -> reads.add(owner, keyspace, key));
    }
  }

  /** Reports that a transaction writes a key that its function has read only outside of it. */
  public static void warnOfUnvalidatedRead(String keyspace) {
    logOnce(
        "A transaction writes a key of keyspace "
            + keyspace
            + " that its function has read outside the transaction, so it can overwrite a concurrent update. Read through the Transaction, typedKeyspace.in(tx) or table.in(tx).");
  }

  private static @Nullable Reads runningFunction() {
    return IN_FUNCTION.isBound() ? IN_FUNCTION.get() : null;
  }

  private static void warn(String write) {
    logOnce(
        write
            + " inside transact() is not part of the transaction: it is not rolled back, and it is repeated on a retry. Write through the Transaction, or call in(tx) on the table, counters, queue or typed keyspace.");
  }

  private static void logOnce(String message) {
    if (REPORTED.size() < MAX_WARNINGS && REPORTED.add(message)) {
      LOG.log(
          Level.WARNING,
          message + " This warning is logged once.",
          new IllegalStateException("the write was made here"));
    }
  }
}
