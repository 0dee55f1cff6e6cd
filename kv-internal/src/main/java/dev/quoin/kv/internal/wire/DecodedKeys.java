package dev.quoin.kv.internal.wire;

import java.util.concurrent.locks.ReentrantLock;

/**
 * Counts the keys of the request that one thread decodes. Not thread-safe.
 *
 * <p>A node admits or rejects a request only once it is decoded, and a few with the maximum number
 * of keys would fill the heap before that. Requests with more than an eighth of that number are
 * therefore decoded one at a time in a process.
 */
public final class DecodedKeys implements AutoCloseable {
  private static final ReentrantLock LARGE_REQUEST = new ReentrantLock();

  private final long max;
  private long keys;
  private boolean locked;

  /** Creates a counter for requests of up to {@code max} keys. */
  public DecodedKeys(long max) {
    this.max = max;
  }

  /** Counts more keys. Throws TOO_LARGE above the limit, and may wait for another request. */
  public void add(long more) {
    keys += more;
    RequestKeys.check(keys, max);
    if (!locked && keys > max / 8) {
      LARGE_REQUEST.lock();
      locked = true;
    }
  }

  /** Ends the request. The counter can then be used for the next. */
  @Override
  public void close() {
    keys = 0;
    if (locked) {
      locked = false;
      LARGE_REQUEST.unlock();
    }
  }
}
