package dev.quoin.kv.storage.rocks;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A group of native objects that are closed together, in reverse order of creation: options before
 * the slices they point to, an iterator before its options, and a database after everything that
 * reads from it.
 *
 * <p>rocksdbjni has no finalizers, so an unclosed object leaks. Tests detect leaks with {@link
 * #live}.
 */
final class NativeObjects implements AutoCloseable {
  private static final AtomicLong LIVE = new AtomicLong();

  private final Deque<AutoCloseable> owned = new ArrayDeque<>(4);

  /** Returns the number of unclosed native objects in all groups of this process. */
  static long live() {
    return LIVE.get();
  }

  synchronized <T extends AutoCloseable> T own(T resource) {
    owned.push(resource);
    LIVE.incrementAndGet();
    return resource;
  }

  /** Closes all objects in the group. Idempotent. */
  @Override
  public synchronized void close() {
    for (AutoCloseable resource = owned.poll(); resource != null; resource = owned.poll()) {
      LIVE.decrementAndGet();
      try {
        resource.close();
      } catch (Exception e) {
        throw new IllegalStateException("cannot close " + resource, e);
      }
    }
  }
}
