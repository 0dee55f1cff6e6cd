package dev.quoin.kv.cluster.placement;

import org.jspecify.annotations.Nullable;

/**
 * A change to a group's replicas. The new replica is added before the old one is removed, so the
 * group never has fewer copies in between.
 *
 * @param add the node that gets a replica, or null to only remove one
 * @param remove the node that loses its replica, or null to only add one
 */
public record Move(long group, @Nullable String add, @Nullable String remove) {
  /** Throws {@link IllegalArgumentException} if the move would change nothing. */
  public Move {
    if (add == null ? remove == null : add.equals(remove)) {
      throw new IllegalArgumentException(
          "a move of group %s from %s to %s changes nothing".formatted(group, remove, add));
    }
  }
}
