package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Hold;
import dev.quoin.kv.spi.codec.ObjectKeys;
import dev.quoin.kv.spi.lease.SharedLease;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * Reentrant locks on the keys of a cache. They keep the events of a key in order, and spare the
 * threads of one process from conflicts. A write-through cache also locks the key in the store, so
 * that its writer is called once per change, and in the order of the changes in all processes.
 */
final class KeyLocks {
  private static final Duration STORE_TIMEOUT = Duration.ofMinutes(1);

  private static final class KeyLock {
    final ReentrantLock local = new ReentrantLock();

    /** The number of holders and waiters; guarded by the map. */
    int users;

    /** Guarded by {@link #local}. */
    @Nullable Hold hold;
  }

  private final Map<Bytes, KeyLock> locks = new ConcurrentHashMap<>();
  private final @Nullable SharedLease lease;

  /** If {@code lease} is null, the locks are only local. */
  KeyLocks(@Nullable SharedLease lease) {
    this.lease = lease;
  }

  /** Locks all {@linkplain StoredEntries#ids IDs} of one key. */
  <T extends @Nullable Object> T with(List<Bytes> ids, Supplier<T> action) {
    Map<Bytes, KeyLock> held = new HashMap<>();
    try {
      // The order keeps two operations from deadlocking.
      for (Bytes id : new TreeSet<>(ids)) {
        held.put(id, lock(id));
      }
      return action.get();
    } finally {
      held.forEach(this::unlock);
    }
  }

  /** Like {@link #with}, for several keys. */
  void withAll(List<List<Bytes>> keys, Runnable action) {
    with(
        keys.stream().flatMap(List::stream).toList(),
        () -> {
          action.run();
          return true;
        });
  }

  @SuppressWarnings("LockNotBeforeTry") // The caller unlocks.
  private KeyLock lock(Bytes id) {
    KeyLock lock =
        locks.compute(
            id,
            (key, known) -> {
              KeyLock used = known == null ? new KeyLock() : known;
              used.users++;
              return used;
            });
    lock.local.lock();
    SharedLease shared = lease;
    try {
      if (shared != null && lock.local.getHoldCount() == 1) {
        lock.hold =
            StoredEntries.call(
                    () ->
                        shared.tryLock(
                            "jcache:" + ObjectKeys.digest(id.toByteArray()), STORE_TIMEOUT))
                .orElseThrow(
                    () ->
                        new CacheException(
                            "Another process has kept the key "
                                + id
                                + " locked for "
                                + STORE_TIMEOUT.toSeconds()
                                + " s"));
      }
      return lock;
    } catch (RuntimeException e) {
      unlock(id, lock);
      throw e;
    }
  }

  private void unlock(Bytes id, KeyLock lock) {
    Hold hold = lock.hold;
    if (hold != null && lock.local.getHoldCount() == 1) {
      lock.hold = null;
      // The change has been made, and a hold that cannot be released expires.
      Resources.closeQuietly((AutoCloseable) () -> SharedLease.release(hold));
    }
    lock.local.unlock();
    locks.compute(id, (key, known) -> --lock.users == 0 ? null : lock);
  }
}
