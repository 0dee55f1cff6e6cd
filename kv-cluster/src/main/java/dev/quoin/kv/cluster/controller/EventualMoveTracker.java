package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.cluster.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.cluster.catalog.CatalogState.Stage;
import dev.quoin.kv.cluster.hosting.EventualGroups;
import dev.quoin.kv.cluster.hosting.EventualRing;
import dev.quoin.kv.cluster.shard.eventual.EventualReplica;
import dev.quoin.kv.cluster.shard.eventual.Members;
import dev.quoin.kv.cluster.shard.eventual.Repair;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when each stage of an eventual replica's move is complete. The new replica catches up by
 * anti-entropy, and becomes a member once it has synced with a majority of the old members after
 * they learned of the move. The old replica is removed once a remaining member has fetched its
 * writes. Not thread-safe.
 */
final class EventualMoveTracker {
  /** How long a move waits for an unreachable node that the catalog has not marked as lost. */
  private static final Duration LOST_AFTER = Duration.ofSeconds(30);

  private final EventualRing ring;
  private final Repair repair;
  private final EventualGroups groups;
  private final Clock clock;
  private @Nullable ActiveMove last;

  /** The epoch in which this node first saw the current stage. */
  private long epoch;

  /** When the node being added or removed was last live. */
  private long lastLiveNanos;

  EventualMoveTracker(EventualGroups groups, Clock clock) {
    this.groups = groups;
    this.ring = groups.ring();
    this.repair = groups.repair();
    this.clock = clock;
  }

  /** Returns the catalog command that this node should submit for a move, or null. */
  @Nullable CatalogCommand next(ActiveMove active, CatalogState state) {
    if (!active.equals(last)) {
      last = active;
      epoch = state.epoch();
      lastLiveNanos = clock.nanos();
    }
    long group = active.move().group();
    Members members = Members.of(state, group);
    String add = active.move().add();
    String remove = active.move().remove();
    if (active.stage() == Stage.ADDING && add != null) {
      boolean isLost = isLost(add, state) || state.pinned().contains(group);
      if (!isLost
          && ring.self().equals(add)
          && isCurrent(group, state)
          && hasSyncedWithMajority(group, members.before(), active.number())) {
        return new FinishStep(group, Stage.ADDING);
      }
      return isLost && isFirstLive(members.before()) ? new AbandonMove(group) : null;
    }
    if (remove != null) {
      repair.prioritize(group, remove, epoch);
    }
    boolean isDrained = remove == null || isLost(remove, state) || hasSynced(group, remove, epoch);
    return isFirstLive(members.after()) && isDrained ? new FinishStep(group, Stage.REMOVING) : null;
  }

  /**
   * Returns whether the local replica belongs to the current membership. One from an earlier
   * membership is about to be deleted, so its data does not count.
   */
  private boolean isCurrent(long group, CatalogState state) {
    EventualReplica replica = groups.replica(group);
    return replica != null && replica.member().equals(state.member(group, ring.self()));
  }

  private boolean isLost(String id, CatalogState state) {
    CatalogState.Node node = state.nodes().get(Members.name(id));
    if (ring.isLive(id)) {
      lastLiveNanos = clock.nanos();
    } else if (node != null && node.traits().isLost()) {
      return true;
    }
    // An unknown id means that the node has restarted with an empty disk, as a new incarnation.
    return ring.name(id) == null || clock.nanos() - lastLiveNanos >= LOST_AFTER.toNanos();
  }

  private boolean hasSynced(long group, String id, long since) {
    return repair.hasSynced(group, List.of(id), since);
  }

  private boolean hasSyncedWithMajority(long group, List<String> ids, long since) {
    return ids.stream()
            .filter(id -> hasSynced(group, id, since) && repair.wasWhole(group, id))
            .count()
        > ids.size() / 2;
  }

  private boolean isFirstLive(List<String> ids) {
    return ring.self().equals(ids.stream().filter(ring::isLive).findFirst().orElse(null));
  }
}
