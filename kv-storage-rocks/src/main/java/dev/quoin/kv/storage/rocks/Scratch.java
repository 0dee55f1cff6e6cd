package dev.quoin.kv.storage.rocks;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A process-wide pool of buffers for assembling keys and values for native calls. The pool is
 * striped by thread ID instead of thread-local, because a virtual thread per request would mean a
 * buffer per request. It retains at most 1 MiB on the heap and 1 MiB off the heap.
 */
final class Scratch {
  /** The size of a pooled buffer. Larger arrays are allocated for a single use. */
  static final int BYTES = 64 << 10;

  private static final int STRIPES = 16;
  private static final AtomicReferenceArray<byte @Nullable []> ARRAYS =
      new AtomicReferenceArray<>(STRIPES);
  private static final AtomicReferenceArray<@Nullable Direct> DIRECT =
      new AtomicReferenceArray<>(STRIPES);

  /** Whether each stripe has allocated its direct buffer, which only garbage collection frees. */
  private static final AtomicIntegerArray ALLOCATED = new AtomicIntegerArray(STRIPES);

  private Scratch() {}

  /** Two views of one direct buffer, because native calls take the key and value separately. */
  static final class Direct {
    final ByteBuffer key = ByteBuffer.allocateDirect(BYTES);
    final ByteBuffer value = key.duplicate();
  }

  /** Returns an array of at least {@code length} bytes; give it back with {@link #releaseArray}. */
  static byte[] acquireArray(int length) {
    if (length > BYTES) {
      return new byte[length];
    }
    byte[] kept = ARRAYS.getAndSet(stripe(), null);
    return kept == null ? new byte[BYTES] : kept;
  }

  static void releaseArray(byte[] array) {
    if (array.length == BYTES) {
      ARRAYS.set(stripe(), array);
    }
  }

  /** Returns the stripe's direct buffer, or null if another thread is using it. */
  static @Nullable Direct acquireDirect() {
    Direct kept = DIRECT.getAndSet(stripe(), null);
    return kept == null && ALLOCATED.compareAndSet(stripe(), 0, 1) ? new Direct() : kept;
  }

  static void releaseDirect(Direct direct) {
    DIRECT.set(stripe(), direct);
  }

  private static int stripe() {
    return (int) Thread.currentThread().threadId() & (STRIPES - 1);
  }
}
