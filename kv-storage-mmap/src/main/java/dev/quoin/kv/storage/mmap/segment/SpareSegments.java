package dev.quoin.kv.storage.mmap.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.CloseGate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A pool of the files of compacted segments, kept for reuse. Under sustained writes they are needed
 * again immediately, and overwriting a cached page is several times faster than allocating a new
 * one. Surplus files are unmapped and deleted. Thread-safe.
 *
 * <p>A file is overwritten or unmapped only when it can have no readers: every cursor and snapshot
 * that could see it is closed, and every call that was in progress at that time has returned.
 *
 * <p>A file is not reused if a checkpoint has a hard link to it, if it existed when the engine was
 * opened, or if any of its pages is not in memory. All spares are deleted when writes pause, on a
 * full compaction, and when the disk is nearly full.
 */
public final class SpareSegments {
  /** Number of spare files kept under load: as many as one compaction round retires. */
  public static final int MAX = CompactionPlan.ROUND;

  /** A busy thread is inside the gate most of the time, so one look is not enough. */
  private static final int GATE_SAMPLES = 256;

  private final CloseGate gate;
  private final OpenViews views;
  private final Clock clock;

  @GuardedBy("this")
  private final Deque<Spare> spares = new ArrayDeque<>();

  public SpareSegments(CloseGate gate, OpenViews views, Clock clock) {
    this.gate = gate;
    this.views = views;
    this.clock = clock;
  }

  /** A retired segment, with the calls and epochs that may still be reading it. */
  private final class Spare {
    final Segment segment;
    final long retiredAt = clock.nanos();
    private final List<OpenViews.Epoch> viewers = new ArrayList<>(views.next());
    private long stripes = -1;

    Spare(Segment segment) {
      this.segment = segment;
      viewers.removeIf(epoch -> epoch.number < segment.epoch);
    }
  }

  /** Returns the current epoch, with which new segments are stamped. */
  long epoch() {
    return views.epoch();
  }

  /** Adds a segment that the indexes no longer refer to. */
  synchronized void keep(Segment segment) {
    spares.add(new Spare(segment));
  }

  /** Removes and returns a segment of this capacity whose file can be reused, or null if none. */
  synchronized @Nullable Segment take(int capacity) {
    for (Spare spare : withoutReaders()) {
      if (spare.segment.capacity() == capacity
          && !spare.segment.isShared()
          && spare.segment.isInMemory()) {
        return remove(spare);
      }
    }
    return null;
  }

  @GuardedBy("this")
  private Segment remove(Spare spare) {
    spares.remove(spare);
    return spare.segment;
  }

  @GuardedBy("this")
  private List<Spare> withoutReaders() {
    List<Spare> unviewed = new ArrayList<>();
    long busy = 0;
    for (Spare spare : spares) {
      spare.viewers.removeIf(OpenViews.Epoch::isOver);
      if (spare.viewers.isEmpty()) {
        unviewed.add(spare);
        busy |= spare.stripes;
      }
    }
    // Only now, because a cursor may have been closed in the middle of a call.
    for (int i = 0; i < GATE_SAMPLES && busy != 0; i++) {
      busy &= ~gate.emptyStripes();
    }
    for (Spare spare : unviewed) {
      spare.stripes &= busy;
    }
    unviewed.removeIf(spare -> spare.stripes != 0);
    return unviewed;
  }

  synchronized boolean isAnyPinned() {
    return spares.stream().flatMap(spare -> spare.viewers.stream()).anyMatch(it -> !it.isOver());
  }

  /** Returns whether no spare file occupies disk space. */
  synchronized boolean isEmpty() {
    return spares.isEmpty();
  }

  /** Removes and returns a spare without readers if there are more than {@code max}, or null. */
  synchronized @Nullable Segment takeSurplus(int max) {
    List<Spare> free = withoutReaders();
    return free.size() > max ? remove(free.get(0)) : null;
  }

  /** Removes and returns any spare, or null. The gate must be closed, so that it has no readers. */
  synchronized @Nullable Segment takeAny() {
    return spares.isEmpty() ? null : spares.remove().segment;
  }

  /** Returns an epoch whose leases have pinned a spare for longer than {@code nanos}, or null. */
  public synchronized OpenViews.@Nullable Epoch epochPinningFor(long nanos) {
    for (Spare spare : spares) {
      if (clock.nanos() - spare.retiredAt > nanos) {
        for (OpenViews.Epoch viewer : spare.viewers) {
          if (viewer.mayBeLeaked()) {
            return viewer;
          }
        }
      }
    }
    return null;
  }
}
