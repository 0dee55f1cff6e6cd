package dev.quoin.kv.storage.mmap.segment;

import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;

/**
 * A lock for critical sections of about a microsecond. A waiting thread spins, then yields, then
 * sleeps. Parking immediately, as {@link java.util.concurrent.locks.ReentrantLock} does, costs far
 * more than the critical section. Neither reentrant nor fair.
 */
public final class WriteLock {
  /** Long enough to outlast a write that allocates a page; yielding can cost a whole time slice. */
  private static final int SPINS = 2_048;

  private static final int YIELDS = 1_000;
  private static final long SLEEP_NANOS = 50_000;

  /** Index of the lock word, in the middle of the array to avoid false sharing. */
  private static final int STATE = 32;

  private final AtomicIntegerArray state = new AtomicIntegerArray(64);

  public void lock() {
    if (!tryLock()) {
      lockSlowly();
    }
  }

  public void unlock() {
    state.setRelease(STATE, 0);
  }

  private boolean tryLock() {
    return state.getPlain(STATE) == 0 && state.compareAndSet(STATE, 0, 1);
  }

  @SuppressWarnings("ThreadPriorityCheck") // yield is only a scheduling hint here
  private void lockSlowly() {
    boolean interrupted = false;
    for (int tries = 0; !tryLock(); tries++) {
      if (tries < SPINS) {
        Thread.onSpinWait();
      } else if (tries < SPINS + YIELDS) {
        Thread.yield();
      } else {
        // Clear the interrupt flag, or parkNanos would return at once and starve the lock holder.
        interrupted |= Thread.interrupted();
        LockSupport.parkNanos(this, SLEEP_NANOS);
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
