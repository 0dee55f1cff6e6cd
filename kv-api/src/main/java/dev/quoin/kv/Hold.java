package dev.quoin.kv;

/** A lock, a permit or a leadership that somebody has. Thread-safe. */
public interface Hold extends AutoCloseable {
  /**
   * Returns the fencing token: greater than that of every earlier holder, but not consecutive. Send
   * it along with what you write elsewhere, and have it refused there once a greater one was seen.
   * For a semaphore, it gives the order in which the holders arrived.
   */
  long token();

  /** Returns whether it is still held, by the clock of this process; asks nobody. */
  boolean isValid();

  /**
   * Gives it back, so that the next in line has it. May be called twice.
   *
   * @throws KvException if that was not possible; it is then free within {@link Lease#time}
   */
  @Override
  void close();
}
