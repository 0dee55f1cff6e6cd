package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.cluster.shard.space.Fullness.Use;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.util.function.LongSupplier;

/**
 * The memory for the indexes of a node's replicas. A node with a part of the heap has a limit of
 * its own, and also stays within {@link ProcessMemory} together with the other stores of the
 * process, unless its own limit is higher. Thread-safe.
 */
final class IndexBudget {
  /** The node's own limit, or 0 if it has only that of the process. */
  private final long ownBytes;

  /**
   * Kept from histories and sessions for what is not measured, such as Raft's entries and their
   * payloads.
   */
  private final long unmeasuredBytes;

  private final boolean sharesProcess;
  private volatile long peakBytes;

  /** {@code simulatedBytes} replaces both limits, unless it is 0. */
  IndexBudget(HeapShare heap, long simulatedBytes) {
    this.sharesProcess = simulatedBytes == 0;
    this.unmeasuredBytes = Share.RAFT_ENTRIES.of(heap.heapBytes());
    this.ownBytes =
        !sharesProcess ? simulatedBytes : heap.equals(HeapShare.WHOLE) ? 0 : heap.nodeIndexBytes();
  }

  /** Counts other memory against the budget of the process, until the returned task runs. */
  Runnable count(LongSupplier bytes) {
    if (!sharesProcess) {
      return () -> {};
    }
    ProcessMemory.register(bytes);
    return () -> ProcessMemory.unregister(bytes);
  }

  /** Records what the replicas need, and returns the use of the limit that leaves the least. */
  Use measured(long bytes) {
    peakBytes = bytes;
    if (!sharesProcess) {
      return Use.ofMemory(bytes, ownBytes);
    }
    // The figure of the process includes its other stores, but not their room for old versions.
    long used = Math.max(bytes, ProcessMemory.usedBytes());
    long limit = Math.max(ownBytes, ProcessMemory.limitBytes());
    return ownBytes > 0 && ownBytes - bytes < limit - used
        ? Use.ofMemory(bytes, ownBytes)
        : Use.ofMemory(used, limit);
  }

  /** Returns what the last measurement left for histories, sessions and logs. Takes no lock. */
  long spareBytes() {
    return sharesProcess && ownBytes > 0
        ? Math.max(0, ownBytes - peakBytes)
        : Math.max(0, ProcessMemory.spareBytes() - unmeasuredBytes);
  }
}
