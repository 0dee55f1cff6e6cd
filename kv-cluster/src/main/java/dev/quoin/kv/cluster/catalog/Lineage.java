package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.spi.routing.ReadToken;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Which groups have replaced which, by a split or a recovery. Watch tokens, backups and
 * transactions name groups, and use this to find their successors. Immutable.
 *
 * @param splits the splits that were not cancelled, oldest first
 * @param recoveries for each recovered group, the group that had lost its majority
 */
public record Lineage(List<Split> splits, Map<Long, Long> recoveries) {
  /**
   * The gap between a group's log indexes and those of its successors, which no group fills in
   * time.
   */
  public static final long INDEX_GAP = 1L << 32;

  static final Lineage NONE = new Lineage(List.of(), Map.of());

  /** A position in the change history of a group. */
  public record Place(long group, long position) {}

  public Lineage {
    splits = List.copyOf(splits);
    recoveries = Collections.unmodifiableSortedMap(new TreeMap<>(recoveries));
  }

  /** Returns the split that has created a group, or null. Cheap. */
  public @Nullable Split splitOf(long child) {
    for (int i = 0; i < splits.size(); i++) {
      if (splits.get(i).isChild(child)) {
        return splits.get(i);
      }
    }
    return null;
  }

  /** Returns the split of a pool that has not reached its cutover, or null. */
  public @Nullable Split pending(String pool) {
    return splits.stream()
        .filter(split -> split.cutover() == 0 && split.pool().equals(pool))
        .findFirst()
        .orElse(null);
  }

  /** Returns whether any split has not reached its cutover. Cheap. */
  public boolean hasPending() {
    return isChanging() && splits.stream().anyMatch(split -> split.cutover() == 0);
  }

  /** Returns whether any split is in progress, so that a request may meet a cutover. Cheap. */
  public boolean isChanging() {
    for (int i = 0; i < splits.size(); i++) {
      if (splits.get(i).stage() != Split.Stage.DONE) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a group is a parent or a child of a split in progress. */
  public boolean isChanging(long group) {
    return splits.stream()
        .anyMatch(split ->
            split.stage() != Split.Stage.DONE
                && (split.isChild(group) || split.parents().contains(group)));
  }

  /** Returns whether any pool, or the one given, has got new shards after an epoch. Cheap. */
  public boolean hasCutoverAfter(long epoch, @Nullable String pool) {
    for (int i = 0; i < splits.size(); i++) {
      if (splits.get(i).cutover() > epoch && (pool == null || splits.get(i).pool().equals(pool))) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a split has replaced a group. */
  public boolean isRetired(long group) {
    return splits.stream()
        .anyMatch(split ->
            split.cutover() != 0 && split.boundaries().containsKey(group) && !split.isChild(group));
  }

  /** Returns whether a group is kept only for its change history, and so needs no majority. */
  public boolean isRetained(long group) {
    return splits.stream()
        .anyMatch(
            split -> split.stage() == Split.Stage.RETAINED && split.parents().contains(group));
  }

  /** Returns the history position at which the changes of a retired group end. */
  public long end(long retired) {
    return splits.stream()
        .filter(split -> split.parents().contains(retired))
        .mapToLong(split -> split.boundary(retired))
        .max()
        .orElse(0);
  }

  /** Returns whether a group is the child of a split that has not reached its cutover. */
  public boolean isFilling(long group) {
    Split split = splitOf(group);
    return split != null && split.cutover() == 0;
  }

  /** Returns whether a replica with this log lacks entries that its group got from its parent. */
  public boolean isUnfilled(long group, long lastIndex) {
    Split split = splitOf(group);
    return split != null && lastIndex < split.boundaries().getOrDefault(group, 0L);
  }

  /** Returns the group that was recovered from a group, or else the group itself. */
  public long afterRecoveries(long group) {
    for (Map.Entry<Long, Long> recovery : recoveries.entrySet()) {
      if (recovery.getValue() == group) {
        return afterRecoveries(recovery.getKey());
      }
    }
    return group;
  }

  private long beforeRecoveries(long group) {
    Long lost = recoveries.get(group);
    return lost == null ? group : beforeRecoveries(lost);
  }

  /** Returns whether a group is {@code ancestor} or holds a part of its keys. */
  public boolean descendsFrom(long group, long ancestor) {
    return group == ancestor
        || (predecessor(group) != group && descendsFrom(predecessor(group), ancestor));
  }

  private long predecessor(long group) {
    Split split = splitOf(group);
    return split == null ? recoveries.getOrDefault(group, group) : split.parentOf(group);
  }

  /** Returns the group that held a group's keys when its pool was created. */
  public long origin(long group) {
    long before = predecessor(group);
    return before == group ? group : origin(before);
  }

  /**
   * Returns the order of the groups by the age of their pool, and then by hash range. A split keeps
   * it, so the retry of a transaction is decided by a group that has inherited the first decision.
   */
  public Comparator<Long> order() {
    return splits.isEmpty() && recoveries.isEmpty()
        ? Comparator.naturalOrder()
        : Comparator.comparingLong(this::origin).thenComparingLong(this::beforeRecoveries);
  }

  /**
   * Returns a token's position in a group or else in its nearest ancestor, or 0 if it has neither.
   */
  public long position(ReadToken positions, long group) {
    Split split = splitOf(group);
    return positions.index(group) != 0 || split == null
        ? positions.index(group)
        : position(positions, split.parentOf(group));
  }

  /**
   * Returns where the changes of a group's keys continue after a position in the group or one of
   * its ancestors. An ancestor's history must be read to its end before that of its child begins.
   */
  public Place locate(long group, long position) {
    Split split = splitOf(group);
    if (split == null || position >= split.boundary(group)) {
      return new Place(group, position);
    }
    long parent = split.parentOf(group);
    return position >= split.boundary(parent)
        ? new Place(group, split.boundary(group))
        : locate(parent, position);
  }
}
