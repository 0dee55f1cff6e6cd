package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.spi.internal.Internal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue whose owners take turns. One owner may fill it, and then loses its newest items
 * to the others (McKenney, "Stochastic Fairness Queueing", 1990). An owner is a path, such as a
 * host and a user on it, and the turns rotate at each level. Thread-safe.
 */
@Internal
public final class FairQueue<T> {
  private final int limit;
  private final Lane<T> root = new Lane<>();

  public FairQueue(int limit) {
    this.limit = limit;
  }

  /**
   * Adds an item. All owners must have the same length.
   *
   * @return the item that a full queue has dropped, which may be this one; otherwise null
   */
  public synchronized @Nullable T add(T item, String... owner) {
    Lane<T> lane = root;
    lane.size++;
    for (String name : owner) {
      lane = lane.lanes.computeIfAbsent(name, first -> new Lane<>());
      lane.size++;
    }
    lane.items.add(item);
    return root.size > limit ? root.dropNewest() : null;
  }

  /** Removes the oldest item of the next owner, or returns null if the queue is empty. */
  public synchronized @Nullable T poll() {
    return root.size == 0 ? null : root.takeOldest();
  }

  /** Holds either items or further lanes, none of which is empty. */
  private static final class Lane<T> {
    final Map<String, Lane<T>> lanes = new LinkedHashMap<>();
    final Deque<T> items = new ArrayDeque<>(1);
    int size;

    T takeOldest() {
      size--;
      if (lanes.isEmpty()) {
        return items.removeFirst();
      }
      String name = lanes.keySet().iterator().next();
      Lane<T> next = Objects.requireNonNull(lanes.remove(name));
      if (next.size > 1) {
        lanes.put(name, next);
      }
      return next.takeOldest();
    }

    T dropNewest() {
      size--;
      if (lanes.isEmpty()) {
        return items.removeLast();
      }
      // A tie goes against the lane whose turn is furthest away.
      Lane<T> longest =
          lanes.values().stream()
              .reduce((one, later) -> one.size > later.size ? one : later)
              .orElseThrow();
      if (longest.size == 1) {
        lanes.values().remove(longest);
      }
      return longest.dropNewest();
    }
  }
}
