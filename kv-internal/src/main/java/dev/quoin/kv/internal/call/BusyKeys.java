package dev.quoin.kv.internal.call;

import dev.quoin.kv.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Estimates which keys of a pipeline other pipelines of this node are writing, and how many such
 * pipelines there are. Thread-safe.
 *
 * <p>Pipelines that share their rounds end together, and their clients send the next ones together.
 * The first of those must not find the keys free, so the estimates fall only gradually.
 *
 * <p>Each slot remembers only its latest use, so a use that never ends is soon forgotten.
 */
public final class BusyKeys {
  private static final int SLOTS = 16_384;

  /** With more contenders than this, single commands slow down as much as transactions do. */
  private static final int MAX_CONTENDERS = 16;

  /**
   * How many stretches of another pipeline each one conflicts with: the one before and the one
   * after, from each of three nodes.
   */
  private static final int NEIGHBORS = 6;

  /** The latest use of a key, and whether it began before the previous one had ended. */
  private record Mark(int hash, Use use, boolean overlapped) {}

  private final AtomicReferenceArray<@Nullable Mark> marks = new AtomicReferenceArray<>(SLOTS);

  /** The latest uses that have found a busy key. */
  private final AtomicReferenceArray<@Nullable Use> contended =
      new AtomicReferenceArray<>(MAX_CONTENDERS);

  private final AtomicInteger nextContended = new AtomicInteger();
  private final AtomicInteger contenders = new AtomicInteger();

  /** One pipeline's use of its keys. */
  static final class Use {
    private int contenders = 1;
    private Set<Bytes> busy = Set.of();
    private volatile boolean hasEnded;

    boolean isBusy(Bytes key) {
      return busy.contains(key);
    }

    /** Returns how many pipelines, including this one, would take turns on the busy keys. */
    int contenders() {
      return contenders;
    }

    /** Returns how many other pipelines are likely to be at a stretch with this many busy keys. */
    double countOverlapping(int busyKeys) {
      int others = contenders - 1;
      return busyKeys == 0 ? 0 : others * Math.min(1, (double) NEIGHBORS * busyKeys / busy.size());
    }

    void end() {
      busy = Set.of();
      hasEnded = true;
    }
  }

  Use begin(List<Bytes> keys) {
    Use use = new Use();
    Set<Bytes> busy = new HashSet<>();
    for (Bytes key : keys) {
      int hash = key.hashCode();
      int slot = Math.floorMod(hash, SLOTS);
      Mark last = marks.get(slot);
      if (last == null || last.hash != hash) {
        marks.set(slot, new Mark(hash, use, false));
      } else if (last.use != use) {
        boolean overlaps = !last.use.hasEnded;
        marks.set(slot, new Mark(hash, use, overlaps));
        if (overlaps || last.overlapped) {
          busy.add(key);
        }
      }
    }
    if (!busy.isEmpty()) {
      contended.set(Math.floorMod(nextContended.getAndIncrement(), MAX_CONTENDERS), use);
      use.busy = busy;
      int count = Math.max(2, countContended());
      use.contenders = contenders.updateAndGet(before -> Math.max(count, before - 1));
    }
    return use;
  }

  private int countContended() {
    int count = 0;
    for (int i = 0; i < MAX_CONTENDERS; i++) {
      Use use = contended.get(i);
      count += use == null || use.hasEnded ? 0 : 1;
    }
    return count;
  }
}
