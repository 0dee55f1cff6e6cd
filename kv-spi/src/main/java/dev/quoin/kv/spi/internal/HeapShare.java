package dev.quoin.kv.spi.internal;

/** Sizes buffers and queues by the heap, so that a node with little memory keeps less in flight. */
public final class HeapShare {
  /** The maximum size of the commands that a node logs, sends or applies in one step. */
  public static final int BATCH_BYTES = of(128, 4 << 20);

  private HeapShare() {}

  /** Returns the maximum heap size divided by {@code divisor}, but at most {@code maxBytes}. */
  public static int of(int divisor, int maxBytes) {
    return (int) Math.min(maxBytes, Runtime.getRuntime().maxMemory() / divisor);
  }
}
