package dev.quoin.kv.storage.mmap.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks open cursors and snapshots, which keep a view between the calls that the engine's {@code
 * CloseGate} counts. They are counted per epoch, and a new epoch starts whenever a segment is
 * retired. A leaked cursor therefore pins only the segments that existed when it was opened.
 * Thread-safe.
 */
public final class OpenViews {
  /** Stack traces are recorded for this many leases, and after that for one in this many. */
  private static final int TRACE_INTERVAL = 1024;

  /** The period between two segment retirements, with its number of open leases. */
  public static final class Epoch {
    final long number;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger longLived = new AtomicInteger();
    private volatile @Nullable Throwable openedAt;

    private Epoch(long number) {
      this.number = number;
    }

    /** Returns whether the epoch has no open leases. A past epoch never gains any after that. */
    boolean isOver() {
      return open.get() == 0;
    }

    /** Returns whether it has open leases, none of which is meant to last. */
    boolean mayBeLeaked() {
      return longLived.get() == 0 && !isOver();
    }

    /** Returns the stack trace of one open lease, or null if none was recorded. */
    public @Nullable Throwable openedAt() {
      return openedAt;
    }
  }

  @GuardedBy("this")
  private final List<Epoch> past = new ArrayList<>();

  private volatile Epoch currentEpoch = new Epoch(0);
  private volatile boolean traceAll;

  /** Updated without synchronization, because it is used only for sampling. */
  private long opened;

  long epoch() {
    return currentEpoch.number;
  }

  /** Starts a new epoch after a segment is retired. Returns the past epochs with open leases. */
  synchronized List<Epoch> next() {
    past.add(currentEpoch);
    currentEpoch = new Epoch(currentEpoch.number + 1);
    past.removeIf(Epoch::isOver);
    return List.copyOf(past);
  }

  /** Records a stack trace for every lease from now on. */
  public void traceAll() {
    traceAll = true;
  }

  /**
   * Creates a cursor or snapshot from the current view and a new lease. Passes each view that it
   * does not use to {@code discard}.
   */
  public <V, T> T open(Supplier<V> views, Consumer<V> discard, BiFunction<V, Lease, T> factory) {
    Lease lease = new Lease(currentEpoch);
    lease.epoch = enter(); // after the allocation, which may fail

    boolean made = false;
    V view = null;
    try {
      view = views.get();
      while (lease.epoch != currentEpoch) { // the view may belong to a later epoch
        Epoch later = enter();
        lease.epoch.open.decrementAndGet();
        lease.epoch = later;
        discard.accept(view);
        view = null;
        view = views.get();
      }
      lease.traceOrigin();
      T reader = factory.apply(view, lease);
      made = true;
      return reader;
    } finally {
      if (!made) {
        lease.end();
        if (view != null) {
          discard.accept(view);
        }
      }
    }
  }

  private Epoch enter() {
    while (true) {
      Epoch epoch = currentEpoch;
      epoch.open.incrementAndGet();
      if (epoch == currentEpoch) {
        return epoch;
      }
      epoch.open.decrementAndGet();
    }
  }

  /**
   * Keeps a view's files readable until the lease has ended. A read must enter the {@code
   * CloseGate} and then check {@link #hasEnded}.
   */
  public final class Lease {

    private final AtomicBoolean ended = new AtomicBoolean();

    /** Assigned only before the lease is visible to other threads. */
    private Epoch epoch;

    private @Nullable Throwable origin;
    private volatile boolean isLongLived;

    private Lease(Epoch epoch) {
      this.epoch = epoch;
    }

    private void traceOrigin() {
      long number = opened++;
      if (number < TRACE_INTERVAL || number % TRACE_INTERVAL == 0 || traceAll) {
        origin = new Throwable("opened here");
        epoch.openedAt = origin;
      }
    }

    /**
     * Returns another lease on the same view, which is usable only while this one has not ended.
     */
    public Lease share() {
      Lease other = new Lease(epoch);
      other.traceOrigin();
      epoch.open.incrementAndGet();
      return other;
    }

    /** Declares that this lease is not a leak, however long it lasts. */
    public void markAsLongLived() {
      if (!isLongLived && !hasEnded()) {
        isLongLived = true;
        epoch.longLived.incrementAndGet();
      }
    }

    public boolean hasEnded() {
      return ended.get();
    }

    /** Rejects further reads. Returns true on the first call only. */
    @SuppressWarnings("ReferenceEquality") // The origin stands for this view.
    public boolean end() {
      boolean first = !ended.getAndSet(true);
      if (first) {
        if (origin != null && epoch.openedAt == origin) {
          epoch.openedAt = null;
        }
        epoch.open.decrementAndGet();
        if (isLongLived) {
          epoch.longLived.decrementAndGet();
        }
      }
      return first;
    }
  }
}
