package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A pool of record buffers that all engines of the process share, and that takes at most 1/32 of
 * the heap. It is striped by thread ID rather than thread-local, because virtual threads can be
 * numerous. A thread whose stripe is empty allocates a new buffer.
 */
final class RecordBuffers {
  private static final int INITIAL_BYTES = 4 << 10;

  static final RecordBuffers SINGLE = new RecordBuffers(64, (int) Share.ONE_WRITE_BUFFER.ofHeap());
  static final RecordBuffers BATCH = new RecordBuffers(4, (int) Share.BATCH.ofHeap());

  private final int stripes;
  private final int maxPooledBytes;
  private final LongSupplier memory = this::memoryBytes;
  private final AtomicReferenceArray<@Nullable RecordBuffer> idle;

  /** Pools up to {@code stripes} buffers (a power of two) of at most {@code maxPooledBytes}. */
  private RecordBuffers(int stripes, int maxPooledBytes) {
    this.stripes = stripes;
    this.maxPooledBytes = maxPooledBytes;

    this.idle = new AtomicReferenceArray<>(stripes * 16);
    ProcessMemory.register(memory);
  }

  RecordBuffer take() {
    RecordBuffer buffer = idle.getAndSet(stripe(), null);
    return buffer != null ? buffer : new RecordBuffer(INITIAL_BYTES);
  }

  void release(RecordBuffer buffer) {
    buffer.clear();
    if (buffer.memoryBytes() <= maxPooledBytes) {
      idle.setRelease(stripe(), buffer);
    }
  }

  private int stripe() {
    return ((int) Thread.currentThread().threadId() & (stripes - 1)) * 16;
  }

  private long memoryBytes() {
    long bytes = 0;
    for (int i = 0; i < stripes; i++) {
      RecordBuffer buffer = idle.get(i * 16);
      bytes += buffer == null ? 0 : buffer.memoryBytes();
    }
    return bytes;
  }
}
