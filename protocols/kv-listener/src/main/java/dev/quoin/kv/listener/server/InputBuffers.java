package dev.quoin.kv.listener.server;

import dev.quoin.kv.spi.internal.HeapShare;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.codec.ByteToMessageDecoder;

/**
 * Allocates the buffers in which incomplete messages wait for their remaining bytes. Thread-safe.
 *
 * <p>A {@link MemoryBudget} counts bytes, but Netty's pool takes direct memory in chunks, which
 * growing buffers leave mostly empty. These buffers therefore follow the direct memory that the
 * process has really allocated. They come from the pool while it is below half of the limit, then
 * have their exact size up to three quarters, and beyond that are on the heap. The last quarter
 * remains for reading sockets and for the stores.
 */
public final class InputBuffers {
  /** The most by which one allocation of a smaller buffer grows Netty's pool. */
  private static final long CHUNK_BYTES = 8 << 20;

  /** Every event loop may add a chunk at the same moment, but many seldom do. */
  private static final long MARGIN_BYTES =
      CHUNK_BYTES * Math.min(8, Runtime.getRuntime().availableProcessors());

  /** The size of a buffer for reading a socket. */
  private static final int READ_BYTES = 64 << 10;

  private static final UnpooledByteBufAllocator EXACT = new UnpooledByteBufAllocator(true);

  private InputBuffers() {}

  private static long usedBytes(ByteBufAllocator pool) {
    return EXACT.metric().usedDirectMemory()
        + (pool instanceof ByteBufAllocatorMetricProvider measured
            ? measured.metric().usedDirectMemory()
            : 0);
  }

  private static boolean hasRoom(ByteBufAllocator pool, int bytes) {
    long used = usedBytes(pool);
    // Reading the limit would slow down a short program. The pool may round a size up to its
    // double.
    return (bytes <= READ_BYTES && used < CHUNK_BYTES)
        || used + 2L * bytes + MARGIN_BYTES <= HeapShare.directBytes() / 2;
  }

  private static boolean isExact(ByteBuf buffer) {
    return buffer.alloc().equals(EXACT);
  }

  /** Returns an empty buffer. Grow it only with the methods of this class. */
  public static ByteBuf allocate(ByteBufAllocator pool, int capacity) {
    return hasRoom(pool, capacity) ? pool.buffer(capacity) : exact(pool, capacity);
  }

  private static ByteBuf exact(ByteBufAllocator pool, int capacity) {
    if (capacity > MemoryBudget.SMALL_BYTES) {
      synchronized (EXACT) {
        if (usedBytes(pool) + capacity <= HeapShare.directBytes() / 4 * 3) {
          return EXACT.directBuffer(capacity);
        }
      }
    }
    return EXACT.heapBuffer(capacity);
  }

  /** Returns a buffer with the same readable bytes, and releases the old one. */
  public static ByteBuf resize(ByteBufAllocator pool, ByteBuf buffer, int capacity) {
    ByteBuf resized = allocate(pool, capacity).writeBytes(buffer);
    buffer.release();
    return resized;
  }

  /** Returns a buffer with the readable bytes of both arguments, and takes ownership of them. */
  public static ByteBuf append(ByteBufAllocator pool, ByteBuf buffer, ByteBuf more) {
    int bytes = buffer.readableBytes() + more.readableBytes();
    boolean fits = !buffer.isReadable() || more.readableBytes() <= buffer.writableBytes();
    if (fits || (!isExact(buffer) && hasRoom(pool, 2 * bytes))) {
      return ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(pool, buffer, more);
    }
    try {
      // Grows by less than the pool does, because no budget counts the unused part.
      return resize(pool, buffer, bytes + bytes / 4).writeBytes(more);
    } finally {
      more.release();
    }
  }

  /** Prepares a buffer for a long wait, by replacing it if it wastes memory. */
  public static ByteBuf keep(ByteBufAllocator pool, ByteBuf buffer) {
    int bytes = buffer.readableBytes();
    return bytes < buffer.capacity() / 4 || !(isExact(buffer) || hasRoom(pool, bytes))
        ? resize(pool, buffer, bytes)
        : buffer;
  }
}
