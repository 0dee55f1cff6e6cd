package dev.quoin.kv.spi.runtime;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;

/**
 * Handles failed reads of {@linkplain StorageFile#map mapped memory}, which occur when the file was
 * truncated or has unreadable sectors. The JVM reports such a read asynchronously: compiled code
 * continues with arbitrary bytes, and an {@link InternalError} is thrown only when the thread next
 * calls into the JVM, possibly much later.
 *
 * <p>Code that reads mapped memory must therefore validate what it reads. It must call {@link
 * #surface} before concluding that data is absent or corrupt, and before returning data that it
 * could not validate.
 */
public final class MapFaults {
  /** Volatile so that the JIT cannot inline the allocation and skip the call into the JVM. */
  private static volatile int one = 1;

  private MapFaults() {}

  /**
   * Throws any error that is pending from this thread's earlier reads. Takes a few hundred
   * nanoseconds.
   *
   * @throws InternalError if a read of mapped memory has failed
   */
  public static void surface() {
    one = new byte[one][one].length;
  }

  /** Converts the error from a failed read of mapped memory to an {@code IO_ERROR} exception. */
  public static KvException unreadable(String description, Outcome outcome, InternalError error) {
    return new KvException(
        ErrorCode.IO_ERROR,
        outcome,
        description
            + ": a memory-mapped file is unreadable or was truncated externally: "
            + error.getMessage(),
        error);
  }
}
