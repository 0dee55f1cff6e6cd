package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.cluster.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.cluster.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RecoverGroup;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RecreateGroup;
import dev.quoin.kv.cluster.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.cluster.catalog.CatalogState.Group;
import dev.quoin.kv.cluster.catalog.CatalogState.Node;
import dev.quoin.kv.cluster.catalog.CatalogState.Pool;
import dev.quoin.kv.cluster.catalog.CatalogState.Stage;
import dev.quoin.kv.cluster.placement.Move;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.routing.PoolMode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands that move and recover replicas. A group has at most one move in progress.
 */
final class MoveCommands {
  private MoveCommands() {}

  static long start(Move move, CatalogDraft draft) {
    Group group = find(move.group(), draft);
    if (!draft.before.isServing(move.group()) || draft.pinned.contains(move.group())) {
      throw new RefusedException(
          Refusal.WRONG_STATE, "the replicas of group " + move.group() + " must not move now");
    }
    ActiveMove active = draft.moves.get(move.group());
    if (active != null && active.move().equals(move)) {
      return move.group();
    }
    if (active != null
        || (!draft.moves.isEmpty() && draft.featureLevel < Levels.CONCURRENT_MOVES)) {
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
    int wanted = draft.before.copies(group.pool());
    if (copies < 1 || copies > Math.max(replicas.size(), wanted)) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "the move would leave group %s with %s replicas (expected: 1 to %s)"
              .formatted(move.group(), copies, wanted));
    }
    Stage first = add == null ? Stage.REMOVING : Stage.ADDING;
    draft.moves.put(move.group(), new ActiveMove(move, first, draft.nextEpoch()));
    return move.group();
  }

  static long finishStep(FinishStep finish, CatalogDraft draft) {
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

  static long abandon(AbandonMove abandon, CatalogDraft draft) {
    inFlight(abandon.group(), Stage.ADDING, draft);
    draft.moves.remove(abandon.group());
    return abandon.group();
  }

  /** Pins a group. Its leader then removes the new replica and abandons the move. */
  static void cancel(long group, CatalogDraft draft) {
    ActiveMove active = draft.moves.get(find(group, draft).number());
    if (!draft.pinned.contains(group) && (active == null || active.stage() != Stage.ADDING)) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          active == null
              ? "no replica of group " + group + " is moving"
              : "the new replica of group "
                  + group
                  + " is already a member, so the move will finish");
    }
    draft.pinned.add(group);
  }

  static void recover(RecoverGroup recover, CatalogDraft draft) {
    Group group = find(recover.group(), draft);
    Node survivor = draft.nodes.get(recover.survivor());
    if (group.number() == CatalogState.CATALOG_GROUP
        || survivor == null
        || !group.replicas().contains(survivor.id())) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "group %s is not a shard with a replica on %s"
              .formatted(group.number(), recover.survivor()));
    }
    continueOn(survivor, group, recover.lost(), draft);
  }

  static void recreate(RecreateGroup recreate, CatalogDraft draft) {
    Group group = find(recreate.group(), draft);
    Node node = draft.nodes.get(recreate.node());
    if (group.number() == CatalogState.CATALOG_GROUP
        || node == null
        || !node.isMember()
        || group.replicas().contains(node.id())) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "group %s is not a shard that can be recreated on %s"
              .formatted(group.number(), recreate.node()));
    }
    continueOn(node, group, recreate.lost(), draft);
  }

  /**
   * Continues a group on one node. A Raft group gets a new number, so that its other replicas
   * cannot take part if they return.
   */
  private static void continueOn(Node node, Group group, List<String> lost, CatalogDraft draft) {
    lost.forEach(name -> NodeCommands.setLost(name, true, draft));
    Pool pool = Objects.requireNonNull(draft.pools.get(group.pool()));
    Lineage lineage = draft.before.lineage();
    if (!lineage.isRetired(group.number()) && lineage.pending(pool.name()) != null) {
      SplitCommands.cancel(pool.name(), draft);
    }
    draft.removeGroup(group.number());
    if (pool.mode() == PoolMode.EVENTUAL) {
      // The target of a move keeps its member id, and with it the entries that it has received.
      NodeId member = draft.before.member(group.number(), node.id());
      Group left =
          group.replicas().contains(node.id())
              ? group
              : group.with(node.id(), member == null ? draft.nextEpoch() : member.joined());
      for (String id : group.replicas()) {
        left = id.equals(node.id()) ? left : left.without(id);
      }
      draft.groups.put(group.number(), left);
    } else if (pool.groups().contains(group.number())) {
      long number = draft.addGroup(pool.name(), List.of(node.id()));
      draft.recoveries.put(number, group.number());
      draft.pools.put(
          pool.name(),
          pool.withGroups(
              pool.groups().stream().map(each -> each == group.number() ? number : each).toList()));
    }
  }

  private static Group find(long number, CatalogDraft draft) {
    Group group = draft.groups.get(number);
    if (group == null) {
      throw new RefusedException(Refusal.NOT_FOUND, "group " + number + " does not exist");
    }
    return group;
  }

  private static ActiveMove inFlight(long group, Stage stage, CatalogDraft draft) {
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
