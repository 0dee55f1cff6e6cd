package dev.quoin.kv.storage.mmap;

/**
 * The batch whose records are currently being added to the hash indexes. It makes the batch atomic
 * for readers without blocking them: a reader that finds one of the batch's records reads the key's
 * previous record instead. For the same reason, the batch's tombstones stay in the index until the
 * batch is published.
 */
final class BatchInFlight {
  private final long firstSequence;
  private final long[] previous;

  /** {@code previous} holds each key's address before the batch, or 0 if the key was absent. */
  BatchInFlight(long firstSequence, long[] previous) {
    this.firstSequence = firstSequence;
    this.previous = previous;
  }

  boolean covers(long sequence) {
    return sequence >= firstSequence && sequence < firstSequence + previous.length;
  }

  /** Returns the address that the record's key had before the batch, or 0 if it was absent. */
  long previousAddress(long sequence) {
    return previous[(int) (sequence - firstSequence)];
  }
}
