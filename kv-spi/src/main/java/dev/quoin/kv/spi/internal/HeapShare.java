package dev.quoin.kv.spi.internal;

/**
 * The memory that a node may use, of which each {@link Share} is a fraction.
 *
 * @param heapBytes the whole heap for a server, or the budget of a node inside an application
 */
public record HeapShare(long heapBytes) {
  private static final long MAX_HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /** The shares of a node that has the heap to itself. */
  public static final HeapShare WHOLE = new HeapShare(MAX_HEAP_BYTES);

  /** The heap that an empty replica needs, mostly for Raft's log. */
  public static final int REPLICA_BYTES = 400 << 10;

  private static final long NODE_BASE_BYTES = 32L << 20;

  /** Returns the JVM's limit for direct buffers. */
  public static long directBytes() {
    return Direct.BYTES;
  }

  /**
   * Returns the least that a listener may buffer: two requests of the maximum size, if they leave a
   * third of the direct memory to the allocator's overhead and to other buffers.
   */
  public static long minListenerBytes(int maxRequestBytes) {
    return Math.min(2L * maxRequestBytes, Direct.BYTES / 3 * 2);
  }

  /**
   * Returns the budget for the indexes of a cluster node. The rest is for the queues, and for the
   * memory that a node needs whatever its heap.
   */
  public long nodeIndexBytes() {
    return Math.max(
        Share.MIN_NODE_BUDGET.of(heapBytes), Share.SERVER_BUDGET.of(heapBytes - NODE_BASE_BYTES));
  }

  /** Read on first use, because the management classes would slow down a short program. */
  private static final class Direct {
    private static final long FLAG = MachineMemory.givenFlag("MaxDirectMemorySize");

    /** Without the flag, the JVM allows as much direct memory as heap. */
    static final long BYTES = FLAG > 0 ? FLAG : MAX_HEAP_BYTES;
  }
}
