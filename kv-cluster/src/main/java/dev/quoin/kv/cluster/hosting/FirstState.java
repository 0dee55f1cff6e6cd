package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Lineage;
import dev.quoin.kv.cluster.catalog.Split;
import dev.quoin.kv.cluster.shard.group.GroupLogView;
import dev.quoin.kv.cluster.shard.group.GroupParts;
import dev.quoin.kv.cluster.shard.group.GroupSpec;
import dev.quoin.kv.cluster.shard.log.GroupLog;
import dev.quoin.kv.cluster.shard.log.StoredGroup;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.util.List;
import java.util.Map;

/**
 * Writes the first state of a replica whose group continues another one: the child of a split, or a
 * recovered or recreated group. The snapshot in the log is written last, and commits the rest.
 */
record FirstState(GroupParts parts, NodeId self, CatalogState state) {
  /** A restore raises the indexes by up to two gaps, and the catalog does not record it. */
  private static final long GAPS_OF_RESTORES = 256;

  /** Returns whether this node has yet to write the first state of a group. */
  boolean isNeeded(long group) {
    CatalogState.Group known = state.groups().get(group);
    Lineage lineage = state.lineage();
    return known != null
        && (lineage.splitOf(group) != null || lineage.recoveries().containsKey(group))
        && self.equals(state.member(group, self.text()))
        && parts.log().group(group).state().snapshot().index() == 0;
  }

  /** Writes the first state. The replica that is recovered, if any, must be closed. Blocks. */
  void write(GroupSpec spec) {
    Split split = state.lineage().splitOf(spec.number());
    long index = split == null ? recover(spec.number()) : startChild(split, spec.number());

    new StoredGroup(parts.log().group(spec.number()))
        .seed(self, spec.originalMembers(), index, List.of(Bytes.EMPTY));
    parts.log().sync();
  }

  private long startChild(Split split, long group) {
    parts.openDirectory(group).destroy();
    try (StorageEngine engine = parts.opener().open(parts.openDirectory(group).engine())) {
      KeyspaceStateMachine.initializeChild(engine, split.baseIndex());
    }
    return split.baseIndex();
  }

  /**
   * Takes over the engine of the latest predecessor that this node has, if any. It moves instead of
   * being copied, so a recovery needs no disk space. Continues after a crash at any point.
   */
  private long recover(long group) {
    StoredGroup stored = new StoredGroup(parts.log().group(group));
    Map<Long, Long> recoveries = state.lineage().recoveries();
    Long lost = recoveries.get(group);
    int gaps = 1;
    for (; lost != null && !hasData(lost); gaps++) {
      lost = recoveries.get(lost);
    }
    if (stored.identity() == null
        || !parts.platform().files().exists(parts.openDirectory(group).engine())) {
      parts.openDirectory(group).destroy();
      if (lost != null) {
        applyWholeLog(lost);
        // From now on the engine is this group's, and a restart leaves its directory alone.
        stored.saveIdentity(self, true);
        parts.log().sync();
        parts.openDirectory(lost).moveEngineTo(parts.openDirectory(group));
      }
    }
    try (StorageEngine engine = parts.opener().open(parts.openDirectory(group).engine())) {
      KeyspaceStateMachine machine =
          KeyspaceStateMachine.open(engine, StoreLayout.unlogged(engine));
      // Clients may hold versions that only the lost replicas had, and conditions on those must
      // fail.
      long applied = machine.appliedIndex();
      long index = applied == 0 ? aboveLostIndexes() : applied + gaps * Lineage.INDEX_GAP;
      KeyspaceStateMachine.initialize(engine, index, machine.appliedTimestamp());
      return index;
    }
  }

  /** Returns false for a group that this node never held, or had only begun to copy. */
  private boolean hasData(long group) {
    GroupLog log = parts.log().group(group);
    return log.lastIndex() > 0 || log.state().applied() > 0;
  }

  /** Applies uncommitted entries too, because any of them may have been acknowledged. */
  private void applyWholeLog(long lost) {
    ReplicaDirectory directory = parts.openDirectory(lost);
    if (directory.isMarkedAsDiffering()) {
      throw ReplicaDirectory.difference();
    }
    try (StorageEngine engine = parts.opener().open(directory.engine())) {
      new GroupLogView(parts.log().group(lost)).applyAll(engine).sync();
    }
  }

  /**
   * Returns an index above those of a group of which nothing is left. Each split and recovery has
   * raised them by about one gap. The random part sets apart a cluster and its restored copies.
   */
  private long aboveLostIndexes() {
    Lineage lineage = state.lineage();
    long gaps = GAPS_OF_RESTORES + 3L * (lineage.splits().size() + lineage.recoveries().size());
    return gaps * Lineage.INDEX_GAP
        + Math.floorMod(parts.platform().random().nextLong(), Lineage.INDEX_GAP);
  }
}
