package dev.quoin.kv.consensus.cluster.controller;

import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.consensus.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.consensus.catalog.CatalogState.Stage;
import dev.quoin.kv.consensus.cluster.hosting.EventualGroups;
import dev.quoin.kv.consensus.cluster.hosting.EventualRing;
import dev.quoin.kv.consensus.eventual.EventualReplica;
import dev.quoin.kv.consensus.eventual.Members;
import dev.quoin.kv.consensus.eventual.Repair;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * When a replica of an eventual shard has moved. The new one finds out by itself what it lacks; it
 * is a member once it has heard of everything that a majority had, after these knew of the move.
 * The old one goes once the others have heard of what it took meanwhile. For one thread at a time.
 */
final class EventualMoves {
  /** After how long a node that is not there is not waited for any more. */
  private static final Duration LOST = Duration.ofSeconds(30);

  private final EventualRing ring;
  private final Repair repair;
  private final EventualGroups groups;
  private final Clock clock;
  private @Nullable ActiveMove last;

  /** The first epoch in which this step was seen. */
  private long epoch;

  /** Since when the node that the step is about has not been there. */
  private long presentNanos;

  EventualMoves(EventualGroups groups, Clock clock) {
    this.groups = groups;
    this.ring = groups.ring();
    this.repair = groups.repair();
    this.clock = clock;
  }

  /** Returns what the catalog is to be told of a move, if that falls to this node; or null. */
  @Nullable CatalogCommand next(ActiveMove active, CatalogState state) {
    if (!active.equals(last)) {
      last = active;
      epoch = state.epoch();
      presentNanos = clock.nanos();
    }
    long group = active.move().group();
    Members members = Members.of(state, group);
    String add = active.move().add();
    String remove = active.move().remove();
    if (active.stage() == Stage.ADDING && add != null) {
      boolean isLost = isLost(add);
      if (ring.self().equals(add)
          && isCurrent(group, state)
          && hasHeardMajority(group, members.before(), active.number())) {
        return new FinishStep(group, Stage.ADDING);
      }
      return isLost && isFirst(members.before()) ? new AbandonMove(group) : null;
    }
    if (remove != null) {
      repair.hurry(group, remove, epoch);
    }
    boolean isOver = remove == null || isLost(remove) || hasHeard(group, remove, epoch);
    return isFirst(members.after()) && isOver ? new FinishStep(group, Stage.REMOVING) : null;
  }

  /** A replica from an earlier membership is about to be removed, with all that it has heard. */
  private boolean isCurrent(long group, CatalogState state) {
    EventualReplica replica = groups.replica(group);
    return replica != null && replica.member().equals(state.member(group, ring.self()));
  }

  private boolean isLost(String id) {
    if (ring.isThere(id)) {
      presentNanos = clock.nanos();
    }
    // Somebody else has its name by now, with an empty disk.
    return ring.name(id) == null || clock.nanos() - presentNanos >= LOST.toNanos();
  }

  private boolean hasHeard(long group, String id, long since) {
    return repair.hasHeard(group, List.of(id), since);
  }

  private boolean hasHeardMajority(long group, List<String> ids, long since) {
    return ids.stream().filter(id -> hasHeard(group, id, since)).count() > ids.size() / 2;
  }

  private boolean isFirst(List<String> ids) {
    return ring.self().equals(ids.stream().filter(ring::isThere).findFirst().orElse(null));
  }
}
