package dev.quoin.kv.consensus.catalog;

import dev.quoin.kv.consensus.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.consensus.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.consensus.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.consensus.catalog.CatalogState.Group;
import dev.quoin.kv.consensus.catalog.CatalogState.Stage;
import dev.quoin.kv.consensus.placement.Move;
import dev.quoin.kv.consensus.placement.Placement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands that move replicas, one at a time in each group. */
final class MoveCommands {
  private MoveCommands() {}

  static long start(Move move, Draft draft) {
    Group group = draft.groups.get(move.group());
    if (group == null) {
      throw new RefusedException(
          Refusal.NOT_FOUND, "group: " + move.group() + " (expected: one that is there)");
    }
    ActiveMove active = draft.moves.get(move.group());
    if (active != null && active.move().equals(move)) {
      return move.group();
    }
    if (active != null
        || (!draft.moves.isEmpty() && draft.featureLevel < FeatureLevel.IDENTITIES)) {
      throw new RefusedException(
          Refusal.WRONG_STATE, "under way: " + draft.moves.values() + " (expected: no move)");
    }
    List<String> replicas = group.replicas();
    @Nullable String add = move.add();
    if (add != null && (replicas.contains(add) || !draft.before.usable().contains(add))) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "group %s, add: %s (expected: of %s, except %s)"
              .formatted(move.group(), add, draft.before.usable(), replicas));
    }
    if (move.remove() != null && !replicas.contains(move.remove())) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "group %s, remove: %s (expected: of %s)"
              .formatted(move.group(), move.remove(), replicas));
    }
    int copies = replicas.size() + (add == null ? 0 : 1) - (move.remove() == null ? 0 : 1);
    if (copies < 1 || copies > Math.max(replicas.size(), Placement.COPIES)) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "group %s, copies afterwards: %s (expected: 1 to %s)"
              .formatted(move.group(), copies, Placement.COPIES));
    }
    Stage first = add == null ? Stage.REMOVING : Stage.ADDING;
    // The epoch that this change makes: it never comes again.
    draft.moves.put(move.group(), new ActiveMove(move, first, draft.before.epoch() + 1));
    return move.group();
  }

  static long finishStep(FinishStep finish, Draft draft) {
    ActiveMove active = inFlight(finish.group(), finish.stage(), draft);
    Move move = active.move();
    Group group = draft.groups.get(finish.group());
    if (group == null) {
      throw new IllegalStateException("a move of a group that is not there: " + move);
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
          "group %s, %s: under way is %s (expected: this)"
              .formatted(group, stage, active == null ? "no move" : active));
    }
    return active;
  }
}
