package dev.quoin.kv.tck.internal;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.internal.engine.PageCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Evicts files from the page cache of Linux, and counts the bytes that come from the disk. */
public final class ColdFiles {
  private static final int DONT_NEED = 4;

  private ColdFiles() {}

  /** Stands for another store of this process, which is larger than any memory. */
  public static final class HugeStore implements LongSupplier, AutoCloseable {
    public static HugeStore open() {
      HugeStore store = new HugeStore();
      PageCache.register(store);
      return store;
    }

    @Override
    public long getAsLong() {
      return 1L << 50;
    }

    @Override
    public void close() {
      PageCache.unregister(this);
    }
  }

  /**
   * Evicts the clean pages of a directory's files, except those that a process has touched in a
   * mapping.
   */
  public static void evict(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file :
          files.filter(each -> each.toString().matches(".*(\\.seg|data\\.mdb)")).toList()) {
        evictFile(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void evictFile(Path file) {
    try (Arena arena = Arena.ofConfined()) {
      int descriptor =
          (int) call("open", ADDRESS, JAVA_INT).invokeExact(arena.allocateFrom(file.toString()), 0);
      assertThat(descriptor).as("descriptor of %s", file).isNotNegative();
      int result =
          (int)
              call("posix_fadvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT)
                  .invokeExact(descriptor, 0L, 0L, DONT_NEED);
      int _ = (int) call("close", JAVA_INT).invokeExact(descriptor);
      assertThat(result).as("result of posix_fadvise").isZero();
    } catch (Throwable e) {
      throw new AssertionError("cannot evict " + file, e);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle call(String name, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
  }

  /**
   * Returns the KiB that this process reads for each of a number of calls. Aborts the test if the
   * file system counts none.
   */
  public static long kibForEach(int count, IntConsumer call) {
    long before = bytesRead();
    IntStream.range(0, count).forEach(call);
    long read = bytesRead() - before;
    assumeTrue(read > 0, "the file system counts the bytes that are read");
    return read / count / 1024;
  }

  private static long bytesRead() {
    try {
      return Files.readAllLines(Path.of("/proc/self/io")).stream()
          .filter(line -> line.startsWith("read_bytes:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
          .sum();
    } catch (IOException notCounted) {
      return 0;
    }
  }
}
