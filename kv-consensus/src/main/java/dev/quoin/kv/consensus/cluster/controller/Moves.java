package dev.quoin.kv.consensus.cluster.controller;

import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.consensus.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.consensus.catalog.CatalogCommand.StartMove;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.consensus.catalog.CatalogState.Group;
import dev.quoin.kv.consensus.cluster.hosting.Replication;
import dev.quoin.kv.consensus.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.consensus.cluster.membership.PeerNodes;
import dev.quoin.kv.consensus.cluster.routing.CatalogAccess;
import dev.quoin.kv.consensus.group.GroupMember;
import dev.quoin.kv.consensus.placement.Move;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Moves replicas to where they should be. The catalog's leader starts a move, and the leader of the
 * affected group takes its steps. A group without a majority cannot move, and does not hold up the
 * others. For one thread at a time.
 */
final class Moves {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** After how long a move to a node that is not there is given up. */
  private static final Duration LOST = Duration.ofSeconds(30);

  /** How many entries a new replica may be behind when it is admitted: the log has them. */
  private static final long MAX_BEHIND = 2_000;

  /** Limits the copying that competes with clients. Stuck moves do not count. */
  private static final int MAX_RUNNING = 2;

  private static final System.Logger LOG = System.getLogger(Moves.class.getName());

  private final Clock clock;
  private final PeerNodes neighbours;
  private final CatalogAccess catalog;
  private final Replication replication;
  private final String self;
  private final Map<Long, Progress> byMoveNumber = new HashMap<>();
  private CompletableFuture<?> starting = CompletableFuture.completedFuture(null);

  /** What this node knows of one move. */
  private final class Progress {
    final EventualMoves eventual = new EventualMoves(replication.eventual(), clock);
    CompletableFuture<?> step = CompletableFuture.completedFuture(null);

    /** When the node that gets the replica was last there. */
    long presentNanos = clock.nanos();
  }

  Moves(
      Clock clock,
      PeerNodes neighbours,
      CatalogAccess catalog,
      Replication replication,
      String self) {
    this.clock = clock;
    this.neighbours = neighbours;
    this.catalog = catalog;
    this.replication = replication;
    this.self = self;
  }

  /** Takes the steps that fall to this node. */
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
    if (own == null || !own.leads() || !starting.isDone()) {
      return;
    }
    long running =
        state.moves().keySet().stream().filter(group -> hasMajority(state, group)).count();
    if (running < MAX_RUNNING) {
      state
          .nextMove(
              move ->
                  (move.add() == null || isPresent(move.add())) && hasMajority(state, move.group()))
          .ifPresent(this::begin);
    }
  }

  private void step(ActiveMove active, Progress progress, CatalogState state) {
    if (replication.eventual().isEventual(active.move().group())) {
      CatalogCommand step = progress.eventual.next(active, state);
      if (step != null) {
        progress.step = tell(step);
      }
      return;
    }
    GroupMember member = replication.member(active.move().group());
    Group group = state.groups().get(active.move().group());
    if (member != null && member.leads() && !member.isChanging() && group != null) {
      var unused = member.refresh();
      goOn(active, progress, group, member);
    }
  }

  private boolean hasMajority(CatalogState state, long group) {
    Group known = state.groups().get(group);
    return known != null
        && known.replicas().stream().filter(this::isPresent).count() > known.replicas().size() / 2;
  }

  private boolean isPresent(String node) {
    return node.equals(self)
        || neighbours.present().values().stream()
            .anyMatch(greeting -> greeting.identity().id().text().equals(node));
  }

  private void begin(Move move) {
    LOG.log(
        System.Logger.Level.INFO,
        "group {0} is to be on {1} instead of {2}",
        Long.toString(move.group()),
        move.add(),
        move.remove());
    starting = tell(new StartMove(move));
  }

  private void goOn(ActiveMove active, Progress progress, Group group, GroupMember member) {
    Move move = active.move();
    NodeId added = move.add() == null ? null : new NodeId(move.add()).joined(active.number());
    NodeId removed = move.remove() == null ? null : group.member(move.remove());
    MoveStep step =
        MoveStep.next(
            active.stage(),
            added,
            removed,
            newcomer(move, progress, member),
            member.self(),
            member.members(),
            member.voters());
    if (step instanceof MoveStep.AddLearner teach) {
      progress.step = quiet(member.addLearner(teach.node()));
    } else if (step instanceof MoveStep.Promote admit) {
      progress.step = quiet(member.add(admit.node()));
    } else if (step instanceof MoveStep.RemoveMember dismiss) {
      progress.step = quiet(member.remove(dismiss.node()));
    } else if (step instanceof MoveStep.StepDown) {
      progress.step = quiet(member.refresh().thenCompose(done -> handOver(member)));
    } else if (step instanceof MoveStep.Report report) {
      progress.step = tell(new FinishStep(move.group(), report.stage()));
    } else if (step instanceof MoveStep.GiveUp) {
      progress.step = tell(new AbandonMove(move.group()));
    }
  }

  private CompletableFuture<?> handOver(GroupMember member) {
    NodeId heir =
        LeadershipHandover.heir(LeadershipHandover.LogPositions.of(member), neighbours.present());
    return heir == null ? CompletableFuture.completedFuture(null) : member.handOver(heir);
  }

  private MoveStep.NewReplica newcomer(Move move, Progress progress, GroupMember member) {
    for (NodeHeartbeat greeting : neighbours.present().values()) {
      if (greeting.identity().id().text().equals(move.add())) {
        progress.presentNanos = clock.nanos();
        @Nullable Long applied = greeting.learns().get(move.group());
        boolean ready = applied != null && applied + MAX_BEHIND >= member.commitIndex();
        return new MoveStep.NewReplica(ready, false);
      }
    }
    return new MoveStep.NewReplica(false, clock.nanos() - progress.presentNanos >= LOST.toNanos());
  }

  private CompletableFuture<?> tell(CatalogCommand command) {
    return quiet(catalog.change(command, clock.nanos() + TIMEOUT.toNanos()));
  }

  /** What has failed is tried again, or found to be done: the next step is told from the state. */
  private static CompletableFuture<?> quiet(CompletableFuture<?> change) {
    return change.handle(
        (done, failure) -> {
          if (failure != null) {
            LOG.log(System.Logger.Level.DEBUG, "a step of a move is tried again", failure);
          }
          return done;
        });
  }
}
