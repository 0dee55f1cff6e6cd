package dev.quoin.kv.boot.lock;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.opener.SharedLease;
import dev.quoin.kv.opener.serialization.ObjectKeys;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Distributed locks that are fair, reentrant and owned by a thread. Thread-safe.
 *
 * <p>The locks belong to a {@link Lease} that is renewed in the background. If it is lost, other
 * processes can acquire them. The former holder finds out on its next call: {@code tryLock} returns
 * false, and {@code lock} and {@code unlock} throw {@link IllegalStateException}.
 *
 * <p>The locks are plain {@code Lock}s, and not {@code DistributedLock}s.
 *
 * <p>At shutdown, the starter waits up to the length of the lease for threads that still hold a
 * lock.
 */
public final class QuoinLockRegistry implements LockRegistry<Lock>, AutoCloseable {
  private static final int MAX_NAME_BYTES = 200;

  /** The step in which {@code lock} waits. A waiter loses its place in the queue after each. */
  private static final Duration LONG_WAIT = Duration.ofDays(1);

  private record Owner(String name, Thread thread) {}

  /** A count of 0 means that the loss of the hold has been reported by {@code tryLock}. */
  private record Held(Hold hold, int count) {}

  private final SharedLease lease;
  private final Duration leaseTime;
  private final Map<Owner, Held> held = new ConcurrentHashMap<>();

  /**
   * Written before each release and read after each acquisition, for the memory effects of a lock.
   */
  private final AtomicLong releases = new AtomicLong();

  private final CountDownLatch closed = new CountDownLatch(1);

  /** The thread that has called {@link #closeWhenReleased}, if any. */
  private volatile @Nullable Thread closer;

  /** Creates a registry whose locks stay locked for up to {@code leaseTime} after a crash. */
  public QuoinLockRegistry(Kv kv, Duration leaseTime) {
    this.lease = new SharedLease(kv, leaseTime);
    this.leaseTime = leaseTime;
  }

  /**
   * Returns the lock for a key. A string key names the same lock as in {@link Lease#lock}, if it is
   * a valid name there.
   */
  @Override
  public Lock obtain(Object key) {
    // Printable ASCII without braces, which would form a hash tag.
    boolean isName =
        key instanceof String name && name.length() <= MAX_NAME_BYTES && name.matches("[ -z|~]+");
    return new NamedLock(isName ? (String) key : "#" + ObjectKeys.digest(key));
  }

  /** Releases all locks of this registry. */
  @Override
  public void close() {
    try {
      lease.close();
    } finally {
      closed.countDown();
    }
  }

  /**
   * Closes this registry once no other running thread holds one of its locks, and waits up to the
   * lease time for that. If the store is closed first, those locks expire as they do after a crash.
   */
  public void closeWhenReleased() throws InterruptedException {
    closer = Thread.currentThread();
    closeIfReleased();
    if (!closed.await(leaseTime.toMillis(), TimeUnit.MILLISECONDS)) {
      System.getLogger(QuoinLockRegistry.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "Shutting down while jobs still hold locks, which expire with their lease: "
                  + held.keySet());
    }
  }

  private void closeIfReleased() {
    Thread closing = closer;
    if (closing != null
        && held.keySet().stream()
            .map(Owner::thread)
            .allMatch(thread -> thread.equals(closing) || !thread.isAlive())) {
      close();
    }
  }

  private final class NamedLock implements Lock {
    private final String name;

    NamedLock(String name) {
      this.name = name;
    }

    private Owner owner() {
      return new Owner(name, Thread.currentThread());
    }

    private IllegalStateException lost() {
      return new IllegalStateException(
          "Lock '%s' was lost while it was held, because its lease ended; another process may have acquired it"
              .formatted(name));
    }

    @Override
    public void lock() {
      boolean wasInterrupted = false;
      try {
        while (true) {
          try {
            lockInterruptibly();
            return;
          } catch (InterruptedException e) {
            wasInterrupted = true;
          }
        }
      } finally {
        if (wasInterrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
      Held before = held.get(owner());
      while (!acquire(LONG_WAIT)) {
        if (before != null && before.count() > 0) {
          throw lost();
        }
      }
    }

    @Override
    public boolean tryLock() {
      boolean wasInterrupted = Thread.interrupted();
      try {
        return acquire(Duration.ZERO);
      } catch (InterruptedException e) {
        wasInterrupted = true;
        return false;
      } finally {
        if (wasInterrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
      return acquire(Duration.ofNanos(Math.max(0, unit.toNanos(time))));
    }

    private boolean acquire(Duration timeout) throws InterruptedException {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      Held before = held.get(owner());
      if (before != null && before.count() > 0) {
        boolean isValid = before.hold().isValid();
        held.put(owner(), new Held(before.hold(), isValid ? before.count() + 1 : 0));
        return isValid;
      }
      try {
        Optional<Hold> hold = lease.tryLock(name, timeout);
        hold.ifPresent(acquired -> held.put(owner(), new Held(acquired, 1)));
        var _ = releases.get();
        return hold.isPresent();
      } catch (KvException e) {
        if (e.code() == ErrorCode.CANCELLED && Thread.interrupted()) {
          throw new InterruptedException("Interrupted while waiting for lock '" + name + "'");
        }
        throw e;
      }
    }

    @Override
    public void unlock() {
      Held before = held.get(owner());
      if (before == null) {
        throw new IllegalMonitorStateException(
            "The current thread does not hold lock '" + name + "'");
      }
      boolean isValid = before.hold().isValid();
      if (before.count() > 1) {
        held.put(owner(), new Held(before.hold(), before.count() - 1));
      } else {
        try {
          if (isValid) {
            releases.incrementAndGet();
            SharedLease.release(before.hold());
          }
        } finally {
          held.remove(owner());
          closeIfReleased();
        }
      }
      if (!isValid) {
        throw lost();
      }
    }

    @Override
    public Condition newCondition() {
      throw new UnsupportedOperationException("A distributed lock has no conditions");
    }

    @Override
    public String toString() {
      return "QuoinLock[" + name + "]";
    }
  }
}
