package dev.quoin.kv.core;

import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.WriteCost;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;

/**
 * Rejects a write to an embedded store that would exhaust the heap even if nothing else ran. The
 * engine's batch and the history for watches may each need as much memory as the write itself.
 */
record WriteLimits(long heapBytes) {
  static final WriteLimits PROCESS = new WriteLimits(HeapShare.WHOLE.heapBytes());

  /** Room for a value of the maximum size with its key and index record. */
  private static final long MIN_BYTES = (16 << 20) + (64 << 10);

  /** From this heap size on, only the engine limits a batch. */
  private static final long SMALL_HEAP_BYTES = 192 << 20;

  /** Throws TOO_LARGE if a batch or transaction is too large for a small heap. */
  void check(Operation write) {
    if (heapBytes < SMALL_HEAP_BYTES) {
      WriteCost.check(
          "in this heap, the write with its headers and index records",
          WriteCost.of(write).bytes(),
          maxBytes());
    }
  }

  /** Throws TOO_LARGE if a transaction rewrites too much stored data, such as by appends. */
  void checkRewritten(long bytes) {
    WriteCost.check("the stored data that the transaction rewrites", bytes, maxBytes());
  }

  private long maxBytes() {
    return Math.max(MIN_BYTES, Share.EMBEDDED_WRITE.of(heapBytes));
  }
}
