package dev.quoin.kv;

/**
 * An acquired {@link Lock}, {@link Semaphore} permit or {@link Election} leadership. It lasts until
 * it is closed or its {@link Lease} ends. Instances are thread-safe.
 */
public interface Hold extends AutoCloseable {
  /**
   * Returns the fencing token, which is greater than the token of every earlier holder. Tokens are
   * not consecutive. For a semaphore, they reflect the order in which the holders queued.
   *
   * <p>Send the token with each write to the protected resource, and have the resource reject any
   * token lower than the highest it has seen. This stops a holder that has lost its lease without
   * noticing.
   */
  long token();

  /** Returns whether this is still held, based on the local clock. Does not contact the store. */
  boolean isValid();

  /**
   * Releases the lock, permit or leadership to the next waiter. Calling this again has no effect.
   *
   * @throws KvException if the release does not succeed within the store's timeout; it then
   *     continues in the background
   */
  @Override
  void close();
}
