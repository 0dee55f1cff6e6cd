package dev.quoin.kv.transport.netty;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;

/** Reports the direct memory of Netty's allocator, including pooled buffers that are unused. */
final class DirectMemory {
  private DirectMemory() {}

  static long bytes() {
    return ((ByteBufAllocatorMetricProvider) ByteBufAllocator.DEFAULT).metric().usedDirectMemory();
  }
}
