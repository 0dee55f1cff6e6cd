package dev.quoin.kv.storage.lmdb;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/** Calls {@code madvise}. Advice never changes what a map contains, so its result is ignored. */
final class MapAdvice {
  // The same on Linux and macOS.
  static final int NORMAL = 0;
  static final int RANDOM = 1;
  private static final int WILL_NEED = 3;

  /** Linux reads at most the device's largest request for one call. */
  private static final long MAX_REQUEST_BYTES = 256 << 10;

  private static final @Nullable MethodHandle ADVISE =
      find("madvise", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));

  /** The system's page size, or 0 if the system or the JVM allows no advice. */
  static final int PAGE_BYTES = pageBytes();

  private MapAdvice() {}

  @SuppressWarnings("restricted")
  private static @Nullable MethodHandle find(String name, FunctionDescriptor type) {
    try {
      Linker linker = Linker.nativeLinker();
      return linker
          .defaultLookup()
          .find(name)
          .map(f -> linker.downcallHandle(f, type))
          .orElse(null);
    } catch (IllegalCallerException denied) {
      return null;
    }
  }

  private static int pageBytes() {
    MethodHandle size = find("getpagesize", FunctionDescriptor.of(JAVA_INT));
    try {
      return ADVISE == null || size == null ? 0 : (int) size.invokeExact();
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call getpagesize", e);
    }
  }

  /** Starts to read the pages between two addresses, and does not wait for them. */
  static void request(long from, long to) {
    for (long at = from & -PAGE_BYTES; at < to; at += MAX_REQUEST_BYTES) {
      give(at, Math.min(to - at, MAX_REQUEST_BYTES), WILL_NEED);
    }
  }

  /** Gives advice for a range that begins at a page. */
  static void give(long address, long bytes, int advice) {
    try {
      if (ADVISE != null) {
        int _ = (int) ADVISE.invokeExact(address, bytes, advice);
      }
    } catch (Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call madvise", e);
    }
  }
}
