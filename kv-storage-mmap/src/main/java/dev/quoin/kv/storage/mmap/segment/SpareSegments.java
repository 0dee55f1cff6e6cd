package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.CloseGate;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Segments that compaction emptied, kept to be written anew: while writes keep coming their files
 * are needed again at once, and a page that is in memory already is written several times faster
 * than one the kernel must find first. Those that are too many are cut to nothing, which gives the
 * disk its room back; their maps, which only a garbage collection could remove, wait for a segment
 * too. Thread-safe.
 *
 * <p>A file is written or cut only when nobody can read from it any more: every call that was under
 * way when it was retired has returned, and every cursor and snapshot that saw it is closed.
 */
public final class SpareSegments {
  /** As many as one round of compaction empties. */
  public static final int MAX = CompactionPlan.ROUND;

  private final CloseGate gate;
  private final OpenViews views;
  private final Clock clock;
  private final Deque<Spare> spares = new ArrayDeque<>();
  private final Deque<Emptied> emptied = new ArrayDeque<>();

  public SpareSegments(CloseGate gate, OpenViews views, Clock clock) {
    this.gate = gate;
    this.views = views;
    this.clock = clock;
  }

  /**
   * A file without content.
   *
   * @param map of what it will hold
   */
  record Emptied(Path path, ByteBuffer map) {}

  /** A segment, and who may still be reading from it. */
  private final class Spare {
    final Segment segment;
    final long retiredAt = clock.nanos();
    private final List<OpenViews.Epoch> viewers = new ArrayList<>(views.next());
    private long stripes = -1;

    Spare(Segment segment) {
      this.segment = segment;
      viewers.removeIf(epoch -> epoch.number < segment.epoch);
    }

    boolean isUnread(long emptyStripes) {
      stripes &= ~emptyStripes;
      viewers.removeIf(OpenViews.Epoch::isOver);
      return stripes == 0 && viewers.isEmpty();
    }

    /** Writing a part of a page that is not in memory would first read it from the disk. */
    boolean isInMemory() {
      return !(segment.written() instanceof MappedByteBuffer map) || map.isLoaded();
    }
  }

  /** Returns what tells segments that are made now from those an open view has. */
  long epoch() {
    return views.epoch();
  }

  /** Takes a segment that nothing leads to any more. */
  synchronized void keep(Segment segment) {
    spares.add(new Spare(segment));
  }

  /** Returns a file with a map of this capacity that may be written, or null. */
  synchronized @Nullable Emptied take(int capacity) {
    long empty = gate.emptyStripes();
    for (Iterator<Spare> each = spares.iterator(); each.hasNext(); ) {
      Spare spare = each.next();
      Segment segment = spare.segment;
      if (segment.capacity() == capacity
          && !segment.isShared()
          && spare.isUnread(empty)
          && spare.isInMemory()) {
        each.remove();
        return new Emptied(segment.path, segment.map());
      }
    }
    for (Iterator<Emptied> each = emptied.iterator(); each.hasNext(); ) {
      Emptied file = each.next();
      if (file.map().capacity() == capacity) {
        each.remove();
        return file;
      }
    }
    return null;
  }

  /** Returns whether there are files that take room on the disk. */
  synchronized boolean isEmpty() {
    return spares.isEmpty();
  }

  /**
   * Gives back those beyond {@code most} that nobody reads from, to be emptied.
   *
   * @param emptyStripes those of the gate in which nobody is who may read
   */
  synchronized List<Segment> surplus(int most, long emptyStripes) {
    List<Segment> surplus = new ArrayList<>();
    for (Iterator<Spare> each = spares.iterator(); each.hasNext() && spares.size() > most; ) {
      Spare spare = each.next();
      if (spare.isUnread(emptyStripes)) {
        each.remove();
        surplus.add(spare.segment);
      }
    }
    return surplus;
  }

  /** Takes a file that was emptied. */
  synchronized void keep(Emptied file) {
    emptied.add(file);
  }

  /** Gives all back, to be removed. */
  synchronized List<Path> clear() {
    List<Path> all = new ArrayList<>();
    spares.forEach(spare -> all.add(spare.segment.path));
    emptied.forEach(file -> all.add(file.path()));
    spares.clear();
    emptied.clear();
    return all;
  }

  /** Returns an epoch of views that has kept a file from being used for so long, or null. */
  public synchronized OpenViews.@Nullable Epoch heldFor(long nanos) {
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
