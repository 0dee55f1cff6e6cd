package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Hold;
import dev.quoin.kv.opener.SharedLease;
import dev.quoin.kv.opener.serialization.ObjectKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * Reentrant locks on the keys of a cache. They spare the threads of one process from conflicts. A
 * write-through cache also locks the key in the store, so that its writer is called once per
 * change, and in the order of the changes in all processes.
 */
final class KeyLocks {
  private static final Duration STORE_TIMEOUT = Duration.ofMinutes(1);

  private static final class KeyLock {
    final ReentrantLock local = new ReentrantLock();

    /** The number of holders and waiters; guarded by the map. */
    int users;

    /** Guarded by {@link #local}. */
    @Nullable Hold hold;

    /** Guarded by {@link #local}. */
    final List<Runnable> afterUnlock = new ArrayList<>();
  }

  private final Map<Bytes, KeyLock> locks = new ConcurrentHashMap<>();
  private final @Nullable SharedLease lease;

  /** If {@code lease} is null, the locks are only local. */
  KeyLocks(@Nullable SharedLease lease) {
    this.lease = lease;
  }

  /** Locks all {@linkplain StoredEntries#ids IDs} of one key. */
  <T extends @Nullable Object> T with(List<Bytes> ids, Supplier<T> action) {
    List<Runnable> due = new ArrayList<>();
    T result;
    try {
      result = locked(ids, action, due);
    } catch (RuntimeException | Error e) {
      runAll(due).forEach(e::addSuppressed);
      throw e;
    }
    List<Throwable> failures = runAll(due);
    if (failures.isEmpty()) {
      return result;
    } else if (failures.get(0) instanceof Error error) {
      throw error;
    }
    throw (RuntimeException) failures.get(0);
  }

  /** Runs every task, and returns their failures. */
  private static List<Throwable> runAll(List<Runnable> tasks) {
    List<Throwable> failures = new ArrayList<>();
    for (Runnable task : tasks) {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        failures.add(e);
      }
    }
    return failures;
  }

  /**
   * Runs a task when the caller has released a lock that it holds, however often it has taken it.
   */
  void afterUnlock(Bytes id, Runnable task) {
    Objects.requireNonNull(locks.get(id)).afterUnlock.add(task);
  }

  private <T extends @Nullable Object> T locked(
      List<Bytes> ids, Supplier<T> action, List<Runnable> due) {
    Map<Bytes, KeyLock> held = new HashMap<>();
    try {
      // The order keeps two operations from deadlocking.
      for (Bytes id : new TreeSet<>(ids)) {
        held.put(id, lock(id));
      }
      return action.get();
    } finally {
      held.forEach((id, lock) -> {
        if (lock.local.getHoldCount() == 1) {
          due.addAll(lock.afterUnlock);
          lock.afterUnlock.clear();
        }
        unlock(id, lock);
      });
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
            StoredEntries.call(() ->
                    shared.tryLock("jcache:" + ObjectKeys.digest(id.toByteArray()), STORE_TIMEOUT))
                .orElseThrow(() ->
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
