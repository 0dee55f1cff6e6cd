package dev.quoin.kv.opener;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Lock;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.lease.RunningLease;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lease that many callers share. It is created on first use, and replaced once it is lost.
 * Thread-safe.
 */
public final class SharedLease implements AutoCloseable {
  private final Supplier<Lease> leases;
  private final ReentrantLock guard = new ReentrantLock();
  private @Nullable Lease current;
  private boolean isClosed;

  /** Creates an instance whose leases last for {@code time} without renewal. */
  public SharedLease(Kv kv, Duration time) {
    this(() -> kv.lease(time));
  }

  /** Creates an instance that takes each new lease from {@code leases}. */
  public SharedLease(Supplier<Lease> leases) {
    this.leases = leases;
  }

  /**
   * Acquires a lock, waiting up to {@code timeout} for it. A lease that is lost meanwhile is
   * replaced.
   *
   * @param timeout zero for a single attempt
   * @return the hold, or empty if the lock did not become free in time
   * @throws KvException for the other failures of {@link Lock#lock}
   */
  public Optional<Hold> tryLock(String name, Duration timeout) {
    Clock clock = Platform.system().clock();
    long start = clock.nanos();
    for (boolean isFirst = true; ; isFirst = false) {
      Lease lease = lease();
      Duration left = timeout.minusNanos(clock.nanos() - start);
      boolean waits = left.compareTo(Duration.ZERO) > 0;
      try {
        if (waits) {
          return Optional.of(lease.lock(name).lock(left));
        }
        return timeout.compareTo(Duration.ZERO) > 0 && lease instanceof RunningLease running
            ? running.tryLockBriefly(name)
            : lease.lock(name).tryLock();
      } catch (KvException e) {
        // After a timeout, one more attempt distinguishes a busy lock from an unreachable store.
        boolean isLost = e.code() == ErrorCode.CLOSED && !lease.isValid();
        boolean repeats =
            waits ? isLost || e.code() == ErrorCode.DEADLINE_EXCEEDED : isLost && isFirst;
        if (!repeats) {
          throw e;
        }
      }
    }
  }

  private Lease lease() {
    guard.lock();
    try {
      if (isClosed) {
        throw KvException.notApplied(ErrorCode.CLOSED, "the owner of these locks is closed");
      }
      if (current == null || !current.isValid()) {
        current = leases.get();
      }
      return current;
    } finally {
      guard.unlock();
    }
  }

  /** Releases a hold on another thread, so that an interrupt of this one cannot cancel that. */
  public static void release(Hold hold) {
    Futures.join(CompletableFuture.runAsync(hold::close, Platform.system().scheduler()::execute));
  }

  /** Closes the current lease, which releases its locks. */
  @Override
  public void close() {
    guard.lock();
    try {
      isClosed = true;
      if (current != null) {
        current.close();
      }
    } finally {
      guard.unlock();
    }
  }
}
