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
 * Group commit: of those who wait for a device one leads, syncs for all who have written by then,
 * and wakes them; the rest wait for the next leader, who is one of them. Thread-safe.
 *
 * <p>A device that failed once is not asked again: what the operating system still holds of what
 * was written is unknown then, and a later success would promise too much ("fsyncgate").
 */
public final class GroupSync {
  /**
   * How often one who waits gives the processor away before he sleeps. A sync takes some hundred
   * microseconds, and with many threads on few processors being woken costs more than that many
   * turns: measured with 64 writers on two.
   */
  private static final int TIMEOUT = 256;

  /** What is synced. */
  @FunctionalInterface
  public interface Device {
    /**
     * Makes durable what was written before this call. For one thread at a time.
     *
     * @param waiting about how many wait for it, the caller included
     * @return up to what position everything is durable now
     * @throws KvException if nothing is certain to be durable any more
     */
    long sync(int waiting);
  }

  private final LongSupplier written;
  private final Device device;
  private final Gathering gathering = new Gathering();
  private final AtomicBoolean leading = new AtomicBoolean();

  /** Who waits for a leader to end, about in the order of their positions; and how many. */
  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

  private final AtomicInteger waiting = new AtomicInteger();
  private volatile long synced;
  private volatile @Nullable KvException failure;

  /**
   * Makes a group.
   *
   * @param written up to what position something was written; never goes back
   * @param synced up to what position everything is durable already
   */
  public GroupSync(LongSupplier written, Device device, long synced) {
    this.written = written;
    this.device = device;
    this.synced = synced;
  }

  /** Returns up to what position everything is durable. */
  public long synced() {
    return synced;
  }

  /**
   * Returns when everything up to {@code position} is durable. Interrupts do not end the wait.
   *
   * @throws KvException IN_DOUBT if the device fails, or has failed before
   */
  @SuppressWarnings("ThreadPriorityCheck") // a hint is all it is meant to be
  public void syncTo(long position) {
    int timeout = TIMEOUT;
    boolean queued = false;
    boolean interrupted = false;
    try {
      while (synced < position) {
        checkSound();
        if (leading.compareAndSet(false, true)) {
          lead(position);
        } else if (!queued) {
          queued = true;
          waiting.incrementAndGet();
          waiters.add(new Waiter(Thread.currentThread(), position));
        } else if (timeout > 0) {
          timeout--;
          Thread.yield();
        } else if (leading.get()) {
          LockSupport.park(this);
          interrupted |= Thread.interrupted();
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void checkSound() {
    KvException failed = failure;
    if (failed != null) {
      throw KvException.inDoubt(
          failed.code(), "what was written may not be durable: " + failed.getMessage(), failed);
    }
  }

  private void lead(long position) {
    try {
      if (synced < position && failure == null) {
        gathering.await(() -> waiting.get() + 1, written);
        synced = device.sync(waiting.get() + 1);
      }
    } catch (RuntimeException | Error e) {
      failure =
          e instanceof KvException known
              ? known
              : KvException.inDoubt(ErrorCode.INTERNAL, "sync failed: " + e, e);
    } finally {
      gathering.served(1 + release(failure == null ? synced : Long.MAX_VALUE));
      leading.set(false);
      wakeNext();
    }
  }

  /** Wakes those who wait for no more than this position; returns how many. */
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

  /**
   * Wakes one of those who still wait, to lead next. One who is covered already needs no leader.
   */
  private void wakeNext() {
    for (Waiter waiter : waiters) {
      if (waiter.position > synced) {
        LockSupport.unpark(waiter.thread);
        return;
      }
    }
  }

  /** A thread that waits until everything up to a position is durable. */
  private record Waiter(Thread thread, long position) {}
}
