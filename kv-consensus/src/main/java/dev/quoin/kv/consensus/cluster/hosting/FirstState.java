package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.catalog.Lineage;
import dev.quoin.kv.consensus.catalog.Split;
import dev.quoin.kv.consensus.group.GroupLogView;
import dev.quoin.kv.consensus.group.GroupParts;
import dev.quoin.kv.consensus.group.GroupSpec;
import dev.quoin.kv.consensus.log.GroupLog;
import dev.quoin.kv.consensus.log.StoredGroup;
import dev.quoin.kv.consensus.replica.snapshot.ReplicaDirectory;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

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
    directory(spec.number()).destroy();
    Path target = directory(spec.number()).engine();
    Split split = state.lineage().splitOf(spec.number());
    long index =
        split == null
            ? recover(
                Objects.requireNonNull(state.lineage().recoveries().get(spec.number())), target)
            : startChild(split, target);
    new StoredGroup(parts.log().group(spec.number()))
        .seed(self, spec.originalMembers(), index, List.of(Bytes.EMPTY));
    parts.log().sync();
  }

  private long startChild(Split split, Path target) {
    try (StorageEngine engine = parts.opener().open(target)) {
      KeyspaceStateMachine.initializeChild(engine, split.baseIndex());
    }
    return split.baseIndex();
  }

  /**
   * Copies the local replica, if any, and applies its whole log, because any entry may have been
   * acknowledged.
   */
  private long recover(long lost, Path target) {
    GroupLog log = parts.log().group(lost);
    if (new StoredGroup(log).identity() != null) {
      try (StorageEngine original = parts.opener().open(directory(lost).engine())) {
        original.checkpoint(target);
      }
    }
    try (StorageEngine engine = parts.opener().open(target)) {
      KeyspaceStateMachine machine = new GroupLogView(log).applyAll(engine);
      // Clients may hold versions that only the lost replicas had, and conditions on those must
      // fail.
      long applied = machine.appliedIndex();
      long index = applied == 0 ? aboveLostIndexes() : applied + Lineage.INDEX_GAP;
      KeyspaceStateMachine.initialize(engine, index, machine.appliedTimestamp());
      return index;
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

  private ReplicaDirectory directory(long group) {
    return ReplicaDirectory.open(
        parts.platform().files(), parts.directory().resolve(Long.toString(group)));
  }
}
