package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.CloseGate;
import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A pool of the files of compacted segments, kept for reuse. Under sustained writes they are needed
 * again immediately, and overwriting a cached page is several times faster than allocating a new
 * one. Surplus files are truncated to zero length to free disk space. Their mappings, which only
 * the garbage collector could release, are reused as well. Thread-safe.
 *
 * <p>A file is overwritten or truncated only when it can have no readers: every call in progress at
 * its retirement has returned, and every cursor and snapshot that could see it is closed.
 */
public final class SpareSegments {
  /** Number of spare files kept under load: as many as one compaction round retires. */
  public static final int MAX = CompactionPlan.ROUND;

  private final CloseGate gate;
  private final OpenViews views;
  private final Clock clock;
  private final Deque<Spare> spares = new ArrayDeque<>();
  private final Deque<FreeFile> freeFiles = new ArrayDeque<>();

  public SpareSegments(CloseGate gate, OpenViews views, Clock clock) {
    this.gate = gate;
    this.views = views;
    this.clock = clock;
  }

  /** A file that is ready for reuse, with its existing mapping. */
  record FreeFile(Path path, Mapping mapping) {}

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

    boolean hasNoReaders(long emptyStripes) {
      stripes &= ~emptyStripes;
      viewers.removeIf(OpenViews.Epoch::isOver);
      return stripes == 0 && viewers.isEmpty();
    }

    /** Returns whether all pages are cached; a partial write to an uncached page reads it first. */
    boolean isInMemory() {
      return !(segment.written() instanceof MappedByteBuffer map) || map.isLoaded();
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

  /** Removes and returns a reusable file whose mapping has this capacity, or null if none. */
  synchronized @Nullable FreeFile take(int capacity) {
    long empty = gate.emptyStripes();
    for (Iterator<Spare> each = spares.iterator(); each.hasNext(); ) {
      Spare spare = each.next();
      Segment segment = spare.segment;
      if (segment.capacity() == capacity
          && !segment.isShared()
          && spare.hasNoReaders(empty)
          && spare.isInMemory()) {
        each.remove();
        return new FreeFile(segment.path, segment.mapping());
      }
    }
    for (Iterator<FreeFile> each = freeFiles.iterator(); each.hasNext(); ) {
      FreeFile file = each.next();
      if (file.mapping().view().capacity() == capacity) {
        each.remove();
        return file;
      }
    }
    return null;
  }

  /** Returns whether no spare file occupies disk space. */
  synchronized boolean isEmpty() {
    return spares.isEmpty();
  }

  /** Removes and returns spares without readers, for truncation, until {@code max} remain. */
  synchronized List<Segment> surplus(int max, long emptyStripes) {
    List<Segment> surplus = new ArrayList<>();
    for (Iterator<Spare> each = spares.iterator(); each.hasNext() && spares.size() > max; ) {
      Spare spare = each.next();
      if (spare.hasNoReaders(emptyStripes)) {
        each.remove();
        surplus.add(spare.segment);
      }
    }
    return surplus;
  }

  synchronized void keep(FreeFile file) {
    freeFiles.add(file);
  }

  /** Empties the pool and returns the paths of its files, for the caller to delete. */
  synchronized List<Path> clear() {
    List<Path> all = new ArrayList<>();
    spares.forEach(spare -> all.add(spare.segment.path));
    freeFiles.forEach(file -> all.add(file.path()));
    spares.clear();
    freeFiles.clear();
    return all;
  }

  /** Returns an epoch whose leases have pinned a spare for longer than {@code nanos}, or null. */
  public synchronized OpenViews.@Nullable Epoch epochPinningFor(long nanos) {
    for (Spare spare : spares) {
      if (clock.nanos() - spare.retiredAt > nanos) {
        for (OpenViews.Epoch viewer : spare.viewers) {
          if (!viewer.isOver()) {
            return viewer;
          }
        }
      }
    }
    return null;
  }
}
