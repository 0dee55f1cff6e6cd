package dev.quoin.kv.core.operation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The memory for the stored data that running calls hold. A small request can name a great deal of
 * data, so its size says nothing in advance: a call grows its {@link Reservation} as it reads.
 * Thread-safe.
 *
 * <p>Calls that each hold a part of the limit could all wait for more. One call at a time may
 * therefore exceed the limit, by as much as its own limits allow.
 */
public final class WorkingMemory {
  /** What a call may hold without counting, so that large calls never delay small ones. */
  private static final int UNCOUNTED_BYTES = 4 << 10;

  /** The least by which a reservation grows, so that small values rarely touch shared state. */
  private static final int STEP_BYTES = 16 << 10;

  private final LongSupplier limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private final Semaphore excess = new Semaphore(1, true);

  public WorkingMemory(long limitBytes) {
    this(() -> limitBytes);
  }

  private WorkingMemory(LongSupplier limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Returns the working memory of a node, or of the embedded stores of a process. */
  public static WorkingMemory of(HeapShare heap) {
    return of(Share.READ_VALUES, heap);
  }

  /** Returns the memory for other work of a node. */
  public static WorkingMemory of(Share share, HeapShare heap) {
    return new WorkingMemory(() -> share.of(heap));
  }

  /** Returns an empty reservation that never waits, for a call that does not own its thread. */
  public Reservation reserve() {
    return new Reservation(0);
  }

  /**
   * Returns an empty reservation that waits up to {@code waitNanos} for memory. The other calls
   * must be able to end without the caller's thread and locks.
   */
  public Reservation reserve(long waitNanos) {
    return new Reservation(waitNanos);
  }

  /** The memory of one call. Thread-safe. */
  public final class Reservation implements AutoCloseable {
    @GuardedBy("this")
    private long waitNanos;

    @GuardedBy("this")
    private long countedBytes;

    @GuardedBy("this")
    private boolean exceeds;

    @GuardedBy("this")
    private boolean closed;

    private Reservation(long waitNanos) {
      this.waitNanos = waitNanos;
    }

    /**
     * Records that the call holds {@code bytes} in total.
     *
     * @throws KvException OVERLOADED if other calls hold the memory
     */
    public void growTo(long bytes) {
      if (!tryGrowTo(bytes)) {
        throw KvException.notApplied(
            ErrorCode.OVERLOADED,
            "concurrent calls are holding more than %s bytes of stored values; retry later"
                .formatted(limitBytes.getAsLong()));
      }
    }

    /** Like {@link #growTo}, but returns false instead of throwing, and also once closed. */
    public synchronized boolean tryGrowTo(long bytes) {
      if (!tryGrowWithinLimit(bytes) && !closed) {
        exceeds = acquireExcess();
        return exceeds;
      }
      return !closed;
    }

    /**
     * Like {@link #tryGrowTo}, but never exceeds the limit. For a call that may yet wait for a
     * lock, whose holder may be waiting to exceed it.
     */
    public synchronized boolean tryGrowWithinLimit(long bytes) {
      long missing = bytes - UNCOUNTED_BYTES - countedBytes;
      if (closed || exceeds || missing <= 0) {
        return !closed;
      }
      long more = Math.max(missing, STEP_BYTES);
      if (usedBytes.addAndGet(more) <= limitBytes.getAsLong()) {
        countedBytes += more;
        return true;
      }
      usedBytes.addAndGet(-more);
      return false;
    }

    @GuardedBy("this")
    private boolean acquireExcess() {
      long nanos = waitNanos;
      waitNanos = 0;
      try {
        return excess.tryAcquire() || (nanos > 0 && excess.tryAcquire(nanos, TimeUnit.NANOSECONDS));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }

    /** Returns the memory. Idempotent. */
    @Override
    public synchronized void close() {
      closed = true;
      if (countedBytes > 0) {
        usedBytes.addAndGet(-countedBytes);
        countedBytes = 0;
      }
      if (exceeds) {
        exceeds = false;
        excess.release();
      }
    }
  }
}
