package dev.quoin.kv.spi.runtime;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Group commit. One waiting thread becomes the leader, syncs everything written so far, and wakes
 * the threads that its sync covered. One of the remaining threads leads the next sync. Thread-safe.
 *
 * <p>After a failed sync the device is never synced again, because the operating system may have
 * discarded the unwritten data and a later success would be misleading ("fsyncgate").
 */
public final class GroupSync {
  /**
   * How many times a waiter yields before it parks. A sync takes a few hundred microseconds, and
   * with many threads on few CPUs, parking and waking costs more than these yields (measured with
   * 64 writers on two CPUs).
   */
  private static final int YIELDS_BEFORE_PARK = 256;

  /** A leader that runs out of memory may fail to wake the waiters, so they check again. */
  private static final long MAX_PARK_NANOS = 100_000_000;

  /** The device or file to sync. */
  @FunctionalInterface
  public interface Device {
    /**
     * Makes everything written before this call durable. Called by one thread at a time.
     *
     * @param waiting the approximate number of waiting threads, including the caller
     * @return the position up to which everything is now durable
     * @throws KvException if the sync fails, which fails this group commit permanently
     */
    long sync(int waiting);
  }

  private final LongSupplier written;
  private final Device device;
  private final Gathering gathering = new Gathering();
  private final AtomicBoolean leading = new AtomicBoolean();

  /** The threads that are waiting for a sync, roughly in position order. */
  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

  private final AtomicInteger waiting = new AtomicInteger();
  private volatile long synced;
  private volatile @Nullable KvException failure;

  /**
   * Creates a group commit for a device.
   *
   * @param written returns the position up to which data has been written, which must never
   *     decrease
   * @param synced the position up to which data is already durable
   */
  public GroupSync(LongSupplier written, Device device, long synced) {
    this.written = written;
    this.device = device;
    this.synced = synced;
  }

  /** Returns the position up to which everything is durable. */
  public long synced() {
    return synced;
  }

  /**
   * Blocks, uninterruptibly, until everything up to {@code position} is durable.
   *
   * @throws KvException with the outcome {@code IN_DOUBT} if this or an earlier sync fails
   */
  public void syncTo(long position) {
    int yieldsLeft = YIELDS_BEFORE_PARK;
    boolean queued = false;
    boolean interrupted = false;
    try {
      while (synced < position) {
        checkNotFailed();
        if (leading.compareAndSet(false, true)) {
          lead(position);
        } else if (!queued) {
          queued = true;
          waiting.incrementAndGet();
          waiters.add(new Waiter(Thread.currentThread(), position));
        } else if (yieldsLeft > 0) {
          yieldsLeft = gathering.yields.tryYield() ? yieldsLeft - 1 : 0;
        } else if (leading.get()) {
          LockSupport.parkNanos(this, MAX_PARK_NANOS);
          interrupted |= Thread.interrupted();
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void checkNotFailed() {
    KvException failed = failure;
    if (failed != null) {
      throw KvException.inDoubt(
          failed.code(), "the write may not be durable: " + failed.getMessage(), failed);
    }
  }

  private void lead(long position) {
    try {
      if (synced < position && failure == null) {
        gathering.await(() -> waiting.get() + 1, written);
        synced = device.sync(waiting.get() + 1);
      }
    } catch (OutOfMemoryError | StackOverflowError e) {
      throw e; // the calling thread failed, not the device
    } catch (RuntimeException | Error e) {
      failure =
          e instanceof KvException known
              ? known
              : KvException.inDoubt(ErrorCode.INTERNAL, "sync failed: " + e, e);
    } finally {
      try {
        gathering.served(1 + release(failure == null ? synced : Long.MAX_VALUE));
      } finally {
        leading.set(false);
      }
      wakeNext();
    }
  }

  /** Wakes the waiters whose position is at most {@code position}, and returns their number. */
  private int release(long position) {
    int released = 0;
    for (Iterator<Waiter> all = waiters.iterator(); all.hasNext(); ) {
      Waiter waiter = all.next();
      if (waiter.position <= position) {
        all.remove();
        waiting.decrementAndGet();
        released++;
        LockSupport.unpark(waiter.thread);
      }
    }
    return released;
  }

  /** Wakes a waiter whose position is not durable yet, so that it leads the next sync. */
  private void wakeNext() {
    for (Waiter waiter : waiters) {
      if (waiter.position > synced) {
        LockSupport.unpark(waiter.thread);
        return;
      }
    }
  }

  private record Waiter(Thread thread, long position) {}
}
