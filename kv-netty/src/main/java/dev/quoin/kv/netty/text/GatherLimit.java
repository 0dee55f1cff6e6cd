package dev.quoin.kv.netty.text;

/**
 * How many commands may travel together: as many as have about {@link #BUDGET_BYTES} of replies,
 * going by the last ones, so that a pipeline of large values is not read into memory at once.
 */
final class GatherLimit {
  private static final int BUDGET_BYTES = 256 << 10;
  private static final int MAX = 64;
  private int parts = 16;

  int parts() {
    return parts;
  }

  /** Learns how large the replies of so many parts were. */
  void learn(int ofParts, int replyBytes) {
    int average = Math.max(1, replyBytes / ofParts);
    parts = Math.max(1, Math.min(MAX, BUDGET_BYTES / average));
  }
}
