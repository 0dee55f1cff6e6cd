package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.cluster.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.cluster.catalog.CatalogCommand.StartMove;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.cluster.catalog.CatalogState.Group;
import dev.quoin.kv.cluster.catalog.CatalogState.Stage;
import dev.quoin.kv.cluster.hosting.Replication;
import dev.quoin.kv.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.placement.Move;
import dev.quoin.kv.cluster.routing.CatalogClient;
import dev.quoin.kv.cluster.shard.group.CatchUp;
import dev.quoin.kv.cluster.shard.group.GroupMember;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Moves replicas to match the desired placement. The catalog's leader starts a move, and the leader
 * of the affected group executes its steps. A group without a majority cannot move, but does not
 * block the moves of other groups. Not thread-safe.
 */
final class MoveExecutor {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** How long the target node may be unreachable or stalled before the move is abandoned. */
  private static final Duration LOST_AFTER = Duration.ofSeconds(30);

  /** Limits the copying that competes with clients. Groups without a majority do not count. */
  private static final int MAX_COPYING = 2;

  private static final System.Logger LOG = System.getLogger(MoveExecutor.class.getName());

  private final Clock clock;
  private final PeerNodes peerNodes;
  private final CatalogClient catalog;
  private final Replication replication;
  private final MoveSpace space;
  private final String self;
  private final Map<Long, Progress> byMoveNumber = new HashMap<>();
  private CompletableFuture<?> starting = CompletableFuture.completedFuture(null);

  /** The last catalog epoch that was found to need no further move. */
  private long balancedEpoch = -1;

  /** This node's in-memory state for one move. */
  private final class Progress {
    final EventualMoveTracker eventual = new EventualMoveTracker(replication.eventual(), clock);
    final CatchUp catchUp = new CatchUp();
    boolean hasWarnedOfWrites;
    CompletableFuture<?> step = CompletableFuture.completedFuture(null);

    /** When the target node was last live. */
    long lastLiveNanos = clock.nanos();
  }

  MoveExecutor(
      Clock clock,
      PeerNodes peerNodes,
      CatalogClient catalog,
      Replication replication,
      MoveSpace space,
      String self) {
    this.clock = clock;
    this.peerNodes = peerNodes;
    this.catalog = catalog;
    this.replication = replication;
    this.space = space;
    this.self = self;
  }

  /** Executes the steps that this node is responsible for. */
  void tick(CatalogState state) {
    byMoveNumber
        .keySet()
        .retainAll(state.moves().values().stream().map(ActiveMove::number).toList());
    for (ActiveMove active : state.moves().values()) {
      Progress progress = byMoveNumber.computeIfAbsent(active.number(), number -> new Progress());
      if (progress.step.isDone()) {
        step(active, progress, state);
      }
    }
    GroupMember own = replication.member(CatalogState.CATALOG_GROUP);
    if (own == null || !own.leads() || !starting.isDone() || state.epoch() == balancedEpoch) {
      return;
    }
    if (state.nextMove(move -> true).isEmpty()) {
      balancedEpoch = state.epoch();
      return;
    }
    long copying =
        state.moves().values().stream()
            .filter(active ->
                active.stage() == Stage.ADDING && hasMajority(state, active.move().group()))
            .count();
    if (copying < MAX_COPYING) {
      state
          .nextMove(move -> canStart(move, state) && space.fits(move, state))
          .ifPresent(this::begin);
    }
  }

  /**
   * A group with a replica down is not moved just for balance: that would not repair it, and its
   * majority would depend on the new replica for a moment.
   */
  private boolean canStart(Move move, CatalogState state) {
    Group group = state.groups().get(move.group());
    if (group == null || (move.add() != null && !canReceive(move.add()))) {
      return false;
    }
    boolean isForBalance = move.remove() != null && state.usable().contains(move.remove());
    return hasMajority(state, move.group())
        && (!isForBalance
            || group.replicas().stream()
                .allMatch(node -> node.equals(move.remove()) || isLive(node)));
  }

  /** A stalled node would never finish its copy, and would keep other moves from starting. */
  private boolean canReceive(String node) {
    NodeHeartbeat heartbeat = peerNodes.live().get(new NodeId(node).name());
    Map<Long, ReplicaHealth> health = heartbeat == null ? replication.health() : heartbeat.health();
    return isLive(node) && !health.containsValue(ReplicaHealth.STALLED);
  }

  private void step(ActiveMove active, Progress progress, CatalogState state) {
    if (replication.eventual().isEventual(active.move().group())) {
      CatalogCommand step = progress.eventual.next(active, state);
      if (step != null) {
        progress.step = submit(step);
      }
      return;
    }
    GroupMember member = replication.member(active.move().group());
    Group group = state.groups().get(active.move().group());
    if (member != null && member.leads() && !member.isChanging() && group != null) {
      var _ = member.refresh();
      stepRaftMove(active, progress, group, member, state);
    }
  }

  private boolean hasMajority(CatalogState state, long group) {
    Group known = state.groups().get(group);
    return known != null
        && known.replicas().stream().filter(this::isLive).count() > known.replicas().size() / 2;
  }

  private boolean isLive(String node) {
    return node.equals(self)
        || peerNodes.live().values().stream()
            .anyMatch(heartbeat -> heartbeat.identity().id().text().equals(node));
  }

  private void begin(Move move) {
    starting = submit(new StartMove(move));
  }

  private void stepRaftMove(
      ActiveMove active, Progress progress, Group group, GroupMember member, CatalogState state) {
    Move move = active.move();
    NodeId added = move.add() == null ? null : new NodeId(move.add()).joined(active.number());
    NodeId removed = move.remove() == null ? null : group.member(move.remove());
    MoveStep step =
        MoveStep.next(
            active.stage(),
            added,
            removed,
            isRemovedDead(active, state),
            added == null
                ? new MoveStep.NewReplica(false, false)
                : new MoveStep.NewReplica(
                    hasCaughtUp(added, progress, member, state),
                    isGivenUp(active, added, progress, state)),
            member.self(),
            member.members(),
            member.voters());
    switch (step) {
      case MoveStep.AddLearner addLearner ->
          progress.step = ignoreFailure(member.consensus().addLearner(addLearner.node()));
      case MoveStep.Promote promote ->
          progress.step = ignoreFailure(member.consensus().addVoter(promote.node()));
      case MoveStep.RemoveMember removal ->
          progress.step = ignoreFailure(member.consensus().remove(removal.node()));
      case MoveStep.StepDown _ ->
          progress.step = ignoreFailure(member.refresh().thenCompose(_ -> handOver(member)));
      case MoveStep.Report report ->
          progress.step = submit(new FinishStep(move.group(), report.stage()));
      case MoveStep.Abandon _ -> progress.step = submit(new AbandonMove(move.group()));
      case MoveStep.Await _ -> {}
    }
  }

  private CompletableFuture<?> handOver(GroupMember member) {
    NodeId successor =
        LeadershipHandover.successor(LeadershipHandover.LogPositions.of(member), peerNodes.live());
    return successor == null
        ? CompletableFuture.completedFuture(null)
        : member.consensus().transferLeadership(successor);
  }

  private boolean isRemovedDead(ActiveMove active, CatalogState state) {
    String node = active.move().remove();
    if (node == null || isLive(node)) {
      return false;
    }
    return active.stage() == Stage.REMOVING
        || (!state.usable().contains(node) && hasMajority(state, active.move().group()));
  }

  private boolean hasCaughtUp(
      NodeId added, Progress progress, GroupMember leader, CatalogState state) {
    if (added.equals(leader.self())) {
      return true;
    }
    NodeHeartbeat heartbeat = peerNodes.live().get(added.name());
    // A node that is shutting down or has a full disk is about to fall behind.
    if (heartbeat == null
        || !heartbeat.identity().id().equals(added.node())
        || (heartbeat.leaving() && !state.isInMaintenance(added.name()))) {
      return false;
    }
    long reached = leader.matchIndex(added);
    if (!leader.voters().contains(added)) {
      // Only a learner reports what it has applied.
      reached = Math.min(reached, heartbeat.catchingUp().getOrDefault(leader.id(), 0L));
    }
    if (progress.catchUp.isFallingBehind() && !progress.hasWarnedOfWrites) {
      progress.hasWarnedOfWrites = true;
      LOG.log(
          System.Logger.Level.WARNING,
          "the new replica of group %s on node %s is not keeping up with the writes; slow them down, or cancel the move"
              .formatted(leader.id(), added.name()));
    }
    return progress.catchUp.isDone(
        reached, leader.consensus().commitIndexAsLeader(leader.term()), clock.nanos());
  }

  private boolean isGivenUp(
      ActiveMove active, NodeId added, Progress progress, CatalogState state) {
    String node = added.node().text();
    if (active.stage() == Stage.REMOVING) {
      // The move must end before placement can replace its new replica.
      return !state.usable().contains(node);
    }
    if (canReceive(node)) {
      progress.lastLiveNanos = clock.nanos();
    }
    return state.pinned().contains(active.move().group())
        || space.mustGiveWay(active.move(), state)
        || clock.nanos() - progress.lastLiveNanos >= LOST_AFTER.toNanos();
  }

  private CompletableFuture<?> submit(CatalogCommand command) {
    return ignoreFailure(catalog.change(command, clock.nanos() + TIMEOUT.toNanos()));
  }

  /**
   * Logs and ignores a step's failure. The next tick derives the step from the current state, so it
   * either retries the step or finds it done.
   */
  private static CompletableFuture<?> ignoreFailure(CompletableFuture<?> change) {
    return change.handle((done, failure) -> {
      if (failure != null) {
        LOG.log(
            System.Logger.Level.DEBUG,
            "a step of a replica move failed and will be retried",
            failure);
      }
      return done;
    });
  }
}
