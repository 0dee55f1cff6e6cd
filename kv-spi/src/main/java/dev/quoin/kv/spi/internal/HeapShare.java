package dev.quoin.kv.spi.internal;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/**
 * Sizes buffers and queues by the memory that a node may use, so that a node with little memory
 * keeps less in flight.
 *
 * @param heapBytes the whole heap for a server, or the budget of a node inside an application
 */
public record HeapShare(long heapBytes) {
  private static final long MAX_HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /** The shares of a node that has the heap to itself. */
  public static final HeapShare WHOLE = new HeapShare(MAX_HEAP_BYTES);

  /** The maximum size of the commands that a node logs, sends or applies in one step. */
  public static final int BATCH_BYTES = (int) Math.min(4 << 20, MAX_HEAP_BYTES / 128);

  private static final long NODE_BASE_BYTES = 32L << 20;

  /** Returns the heap divided by {@code divisor}, but at most {@code maxBytes}. */
  public int of(int divisor, int maxBytes) {
    return (int) Math.min(maxBytes, heapBytes / divisor);
  }

  /**
   * Returns a share for data in network buffers. Such data passes through both the heap and direct
   * memory, so the result is the smaller of the two divided by {@code divisor}.
   */
  public long ofBuffers(int divisor) {
    return Math.min(heapBytes, Direct.BYTES) / divisor;
  }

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
   * Returns the budget for the indexes of a cluster node. The rest is for the shares above, and for
   * the memory that a node needs whatever its heap.
   */
  public long nodeIndexBytes() {
    return Math.max(heapBytes / 4, (heapBytes - NODE_BASE_BYTES) / 5 * 4);
  }

  /** Read on first use, because the management classes would slow down a short program. */
  private static final class Direct {
    static final long BYTES = read();

    private static long read() {
      boolean canAsk = ModuleLayer.boot().findModule("jdk.management").isPresent();
      long flag = canAsk ? flag() : 0;
      // Without the flag, the JVM allows as much direct memory as heap.
      return flag > 0 ? flag : MAX_HEAP_BYTES;
    }

    private static long flag() {
      try {
        var vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return vm == null ? 0 : Long.parseLong(vm.getVMOption("MaxDirectMemorySize").getValue());
      } catch (IllegalArgumentException notHotSpot) {
        return 0;
      }
    }
  }
}
