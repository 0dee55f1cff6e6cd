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
 * <p>A virtual thread keeps its carrier during a sync, so the threads that could share the next one
 * might not run at all. A background thread therefore leads in its place. The exception is a lone
 * writer on a fast disk, for which the hand-off would cost as much as the sync.
 *
 * <p>After a failed sync the device is never synced again, because the operating system may have
 * discarded the unwritten data and a later success would be misleading ("fsyncgate").
 */
public final class GroupSync {
  /**
   * How many times a waiter yields before it parks. A sync takes a few hundred microseconds, and
   * with many threads on few CPUs, parking and waking costs more than these yields (measured with
   * 64 writers on two CPUs). A virtual thread parks at once, which is as cheap as one yield.
   */
  private static final int YIELDS_BEFORE_PARK = 256;

  /** A leader that runs out of memory may fail to wake the waiters, so they check again. */
  private static final long MAX_PARK_NANOS = 100_000_000;

  /** A longer queue checks less often, so that all checks together take a bounded time. */
  private static final int WAITERS_PER_PARK_PERIOD = 256;

  /** A sync that takes less is quick: a hand-off would add several percent to it. */
  private static final long QUICK_SYNC_NANOS = 2_000_000;

  /**
   * How many quick syncs in a row a lone virtual thread performs itself. On a single carrier, only
   * a hand-off shows whether it is still alone.
   */
  private static final int MAX_OWN_SYNCS = 128;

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
  private final CommitDelay commitDelay = new CommitDelay();
  private final AtomicBoolean leading = new AtomicBoolean();

  /** The threads that are waiting for a sync, roughly in position order. */
  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

  private final AtomicInteger waiting = new AtomicInteger();
  private final Platform platform = Platform.system();
  private final Runnable backgroundLeader = this::leadInBackground;

  /** How many more syncs virtual threads may perform themselves. Only the leader writes it. */
  private volatile int ownSyncsLeft;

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
    boolean isVirtual = Thread.currentThread().isVirtual();
    int yieldsLeft = isVirtual ? 0 : YIELDS_BEFORE_PARK;
    Waiter queued = null;
    boolean interrupted = false;
    try {
      while (synced < position) {
        checkNotFailed();
        boolean syncsItself = !isVirtual || ownSyncsLeft > 0;
        if ((syncsItself || queued != null) && leading.compareAndSet(false, true)) {
          if (syncsItself || !handOff()) {
            lead(position, queued);
          }
        } else if (queued == null) {
          queued = new Waiter(Thread.currentThread(), position);
          waiting.incrementAndGet();
          waiters.add(queued);
        } else if (yieldsLeft > 0) {
          yieldsLeft = commitDelay.yields.tryYield() ? yieldsLeft - 1 : 0;
        } else if (leading.get()) {
          LockSupport.parkNanos(
              this, MAX_PARK_NANOS * (1 + waiting.get() / WAITERS_PER_PARK_PERIOD));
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

  /** Syncs on the calling thread, which is the leader, and then steps down. */
  private void lead(long position, @Nullable Waiter queued) {
    try {
      sync(position, 1);
    } catch (OutOfMemoryError | StackOverflowError e) {
      if (queued != null && waiters.remove(queued)) {
        waiting.decrementAndGet();
      }
      throw e;
    } finally {
      stepDown();
    }
  }

  /** Makes a background thread the leader. Returns false if none can be started. */
  private boolean handOff() {
    try {
      platform.scheduler().execute(backgroundLeader);
      return true;
    } catch (OutOfMemoryError | StackOverflowError e) {
      return false;
    }
  }

  /**
   * Leads for as long as a virtual thread is next, since that may take long to get a carrier. Each
   * sync is for a caller that is still waiting, and so keeps the device open.
   */
  private void leadInBackground() {
    try {
      for (Waiter next = next(); next != null && next.thread.isVirtual(); next = next()) {
        sync(next.position, 0);
      }
    } catch (OutOfMemoryError | StackOverflowError e) {
      ownSyncsLeft = 1; // so that a caller gets the error if it persists
    } finally {
      stepDown();
    }
  }

  /**
   * Syncs up to at least {@code position}, and wakes the waiters that this covers.
   *
   * @param own 1 if the leader itself waits for the sync, otherwise 0
   */
  private void sync(long position, int own) {
    boolean isQuick = false;
    try {
      if (synced < position && failure == null) {
        if (!Thread.currentThread().isVirtual()) {
          commitDelay.await(() -> waiting.get() + own, written);
        }
        long began = platform.clock().nanos();
        synced = device.sync(waiting.get() + own);
        isQuick = platform.clock().nanos() - began < QUICK_SYNC_NANOS;
      }
    } catch (OutOfMemoryError | StackOverflowError e) {
      throw e; // the calling thread failed, not the device
    } catch (RuntimeException | Error e) {
      failure =
          e instanceof KvException known
              ? known
              : KvException.inDoubt(ErrorCode.INTERNAL, "sync failed: " + e, e);
    } finally {
      boolean isAlone = waiting.get() + own <= 1;
      int served = own + release(failure == null ? synced : Long.MAX_VALUE);
      commitDelay.served(served);
      ownSyncsLeft =
          !isQuick || !isAlone
              ? 0
              : Thread.currentThread().isVirtual() ? ownSyncsLeft - 1 : MAX_OWN_SYNCS;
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
  private void stepDown() {
    leading.set(false);
    Waiter next = next();
    if (next != null) {
      LockSupport.unpark(next.thread);
    }
  }

  /** Returns the first waiter whose position is not durable yet. */
  private @Nullable Waiter next() {
    for (Waiter waiter : waiters) {
      if (waiter.position > synced) {
        return waiter;
      }
    }
    return null;
  }

  private record Waiter(Thread thread, long position) {}
}
