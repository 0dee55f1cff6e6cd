package dev.quoin.kv.listener.text;

/**
 * An adaptive limit on the size of a {@link CommandBatch}. It aims for {@link #BUDGET_BYTES} of
 * replies, based on the previous batch, so that a pipeline of large values is not loaded into
 * memory all at once.
 */
final class BatchLimit {
  static final int BUDGET_BYTES = 256 << 10;
  private static final int MAX = 64;
  private int parts = 16;

  int parts() {
    return parts;
  }

  /** Adjusts the limit to the total reply size of a completed batch. */
  void update(int batchSize, int replyBytes) {
    int average = Math.max(1, replyBytes / batchSize);
    parts = Math.max(1, Math.min(MAX, BUDGET_BYTES / average));
  }
}
