package dev.quoin.kv.consensus.catalog;

import dev.quoin.kv.consensus.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.consensus.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.consensus.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.consensus.catalog.CatalogState.Group;
import dev.quoin.kv.consensus.catalog.CatalogState.Stage;
import dev.quoin.kv.consensus.placement.Move;
import dev.quoin.kv.consensus.placement.Placement;
import dev.quoin.kv.spi.message.Feature;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the commands that move replicas. A group has at most one move in progress. */
final class MoveCommands {
  private MoveCommands() {}

  static long start(Move move, Draft draft) {
    Group group = draft.groups.get(move.group());
    if (group == null) {
      throw new RefusedException(Refusal.NOT_FOUND, "group " + move.group() + " does not exist");
    }
    ActiveMove active = draft.moves.get(move.group());
    if (active != null && active.move().equals(move)) {
      return move.group();
    }
    if (active != null
        || (!draft.moves.isEmpty() && draft.featureLevel < Feature.CONCURRENT_MOVES.level())) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "another move is in progress: " + draft.moves.values() + "; wait until it has finished");
    }
    List<String> replicas = group.replicas();
    @Nullable String add = move.add();
    if (add != null && (replicas.contains(add) || !draft.before.usable().contains(add))) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "cannot add a replica of group %s on %s; choose one of %s other than %s"
              .formatted(move.group(), add, draft.before.usable(), replicas));
    }
    if (move.remove() != null && !replicas.contains(move.remove())) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "group %s has no replica on %s; its replicas are on %s"
              .formatted(move.group(), move.remove(), replicas));
    }
    int copies = replicas.size() + (add == null ? 0 : 1) - (move.remove() == null ? 0 : 1);
    if (copies < 1 || copies > Math.max(replicas.size(), Placement.COPIES)) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "the move would leave group %s with %s replicas (expected: 1 to %s)"
              .formatted(move.group(), copies, Placement.COPIES));
    }
    Stage first = add == null ? Stage.REMOVING : Stage.ADDING;
    // The move's number is the epoch that this command creates, which is unique.
    draft.moves.put(move.group(), new ActiveMove(move, first, draft.before.epoch() + 1));
    return move.group();
  }

  static long finishStep(FinishStep finish, Draft draft) {
    ActiveMove active = inFlight(finish.group(), finish.stage(), draft);
    Move move = active.move();
    Group group = draft.groups.get(finish.group());
    if (group == null) {
      throw new IllegalStateException("the move refers to an unknown group: " + move);
    }
    if (finish.stage() == Stage.ADDING && move.add() != null) {
      draft.groups.put(finish.group(), group.with(move.add(), active.number()));
      draft.moves.compute(
          finish.group(),
          (number, same) ->
              move.remove() == null ? null : new ActiveMove(move, Stage.REMOVING, active.number()));
    } else if (finish.stage() == Stage.REMOVING && move.remove() != null) {
      draft.groups.put(finish.group(), group.without(move.remove()));
      draft.moves.remove(finish.group());
    }
    return finish.group();
  }

  static long abandon(AbandonMove abandon, Draft draft) {
    inFlight(abandon.group(), Stage.ADDING, draft);
    draft.moves.remove(abandon.group());
    return abandon.group();
  }

  private static ActiveMove inFlight(long group, Stage stage, Draft draft) {
    ActiveMove active = draft.moves.get(group);
    if (active == null || active.stage() != stage) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "group %s has no move in stage %s; its current move is %s"
              .formatted(group, stage, active == null ? "none" : active));
    }
    return active;
  }
}
