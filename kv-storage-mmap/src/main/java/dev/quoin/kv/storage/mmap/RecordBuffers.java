package dev.quoin.kv.storage.mmap;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A pool of record buffers, which avoids allocating direct memory for each write. It is striped by
 * thread ID rather than thread-local, because virtual threads can be numerous. A thread whose
 * stripe is empty allocates a new buffer.
 */
final class RecordBuffers {
  private static final int INITIAL_BYTES = 4 << 10;

  private final int stripes;
  private final int maxPooledBytes;
  private final long seed;
  private final AtomicReferenceArray<@Nullable RecordBuffer> idle;

  /** Pools up to {@code stripes} buffers (a power of two) of at most {@code maxPooledBytes}. */
  RecordBuffers(int stripes, int maxPooledBytes, long seed) {
    this.stripes = stripes;
    this.maxPooledBytes = maxPooledBytes;
    this.seed = seed;
    this.idle = new AtomicReferenceArray<>(stripes * 16);
  }

  RecordBuffer take() {
    RecordBuffer buffer = idle.getAndSet(stripe(), null);
    return buffer != null ? buffer : new RecordBuffer(INITIAL_BYTES, seed);
  }

  void release(RecordBuffer buffer) {
    buffer.clear();
    if (buffer.capacity() <= maxPooledBytes) {
      idle.setRelease(stripe(), buffer);
    }
  }

  private int stripe() {
    return ((int) Thread.currentThread().getId() & (stripes - 1)) * 16;
  }
}
