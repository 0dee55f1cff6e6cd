package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.cluster.catalog.CatalogCommand.EndSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.FinishSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RenewSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.StartSplit;
import dev.quoin.kv.cluster.catalog.CatalogState.Pool;
import dev.quoin.kv.cluster.catalog.Split.Stage;
import dev.quoin.kv.spi.routing.PoolMode;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Applies the commands that split a pool. A pool has at most one split before its cutover. */
final class SplitCommands {
  private SplitCommands() {}

  static void start(StartSplit start, CatalogDraft draft) {
    Pool pool = pool(start.pool(), draft);
    if (pool.mode() != PoolMode.RAFT) {
      throw new RefusedException(
          Refusal.INVALID,
          "pool " + pool.name() + " is eventual; only a pool in raft mode can be split");
    }
    if (draft.before.lineage().pending(pool.name()) != null
        || start.children().size() != 2 * pool.groups().size()) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "another split of pool " + pool.name() + " came first; see kv status");
    }
    Checks.range(
        "pool " + pool.name() + ", shards", start.children().size(), 2, ClusterCommands.MAX_SHARDS);
    long firstChild = draft.lastGroup + 1;
    Set<String> usable = draft.before.usable();
    for (List<String> replicas : start.children()) {
      Checks.replicas("pool " + pool.name(), replicas, pool.copies(), usable);
      draft.addGroup(pool.name(), replicas);
    }
    draft.put(
        new Split(
            pool.name(),
            pool.groups(),
            firstChild,
            start.baseIndex(),
            start.bytes(),
            Stage.COPYING,
            draft.nextEpoch(),
            0,
            Map.of()));
  }

  static long renew(RenewSplit renew, CatalogDraft draft) {
    draft.put(copying(renew.firstChild(), draft).in(Stage.COPYING, draft.nextEpoch()));
    return draft.nextEpoch();
  }

  static void finish(FinishSplit finish, CatalogDraft draft) {
    Split split = copying(finish.firstChild(), draft);
    Map<Long, Long> boundaries = finish.boundaries();
    if (split.attempt() != finish.attempt()) {
      throw new RefusedException(
          Refusal.WRONG_STATE, "a later attempt has taken over the split of pool " + split.pool());
    }
    if (!boundaries.keySet().containsAll(split.children())
        || split.parents().stream()
            .anyMatch(
                parent -> boundaries.getOrDefault(parent, Long.MAX_VALUE) >= split.baseIndex())) {
      throw new RefusedException(
          Refusal.LIMIT,
          "pool "
              + split.pool()
              + " has had too many writes during its split; cancel the split and start it again");
    }

    draft.pools.put(split.pool(), pool(split.pool(), draft).withGroups(split.children()));
    draft.put(
        new Split(
            split.pool(),
            split.parents(),
            split.firstChild(),
            split.baseIndex(),
            split.bytes(),
            Stage.RETIRING,
            split.attempt(),
            draft.nextEpoch(),
            boundaries));
  }

  static void cancel(String pool, CatalogDraft draft) {
    Split split = draft.before.lineage().pending(pool(pool, draft).name());
    if (split == null) {
      throw new RefusedException(
          Refusal.WRONG_STATE,
          "pool " + pool + " is not being split, or its new shards already serve");
    }
    if (split.stage() == Stage.COPYING) {
      split.children().forEach(draft::removeGroup);
      draft.put(split.in(Stage.CANCELLING, draft.nextEpoch()));
    }
  }

  static void end(EndSplit end, CatalogDraft draft) {
    Split split = draft.splits.get(end.firstChild());
    if (split == null || split.stage() != end.stage()) {
      return;
    }
    switch (split.stage()) {
      case CANCELLING -> draft.splits.remove(split.firstChild());
      case RETIRING -> draft.put(split.in(Stage.RETAINED, split.attempt()));
      case RETAINED -> {
        split.parents().forEach(draft::removeGroup);
        draft.put(split.in(Stage.DONE, split.attempt()));
      }
      case COPYING, DONE -> {}
    }
  }

  private static Split copying(long firstChild, CatalogDraft draft) {
    Split split = draft.splits.get(firstChild);
    if (split == null || split.stage() != Stage.COPYING) {
      throw new RefusedException(Refusal.WRONG_STATE, "the split has finished or was cancelled");
    }
    return split;
  }

  private static Pool pool(String name, CatalogDraft draft) {
    Pool pool = draft.pools.get(name);
    if (pool == null || name.equals(CatalogState.CATALOG_POOL)) {
      throw new RefusedException(
          Refusal.NOT_FOUND,
          "pool %s is not one of %s"
              .formatted(name, draft.before.dataPools().stream().map(Pool::name).toList()));
    }
    return pool;
  }
}
