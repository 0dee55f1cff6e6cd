package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.space.Priority;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.cluster.shard.state.ContentPages.Scope;
import dev.quoin.kv.cluster.shard.state.LastWriteWinsStore;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.internal.concurrent.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Stores the writes that come from another replica, except those that could bring back a deleted
 * key and those for which there is no room. Thread-safe.
 *
 * <p>The hard case is a write that is older than the purged tombstones, for a key that has no cell
 * here. Either this replica has missed the write, or the key was deleted and its tombstone purged.
 * The {@link Source} of the write, and how far this replica has caught up, decide which is assumed.
 *
 * @param diskExecutor runs the lookups, which may block
 */
record PeerWriteFilter(EventualReplica replica, Stamps stamps, Executor diskExecutor) {
  /** Why a replica sends writes. */
  enum Source {
    /** A strong write, of which the receiver must store all or nothing. */
    QUORUM,

    /** Deletions that go to every member, so that each needs only those of the keys it holds. */
    DELETION,

    /** The writes of a replica that has left, which may have been deleted since. */
    HANDOFF,

    /** Like {@link #HANDOFF}, for fast writes that no other replica has ever confirmed. */
    UNREPLICATED,

    /** The writes of a damaged member. Its salvage may return some that were deleted. */
    REBUILD,

    /** Like {@link #QUORUM}, for a read, which may use the node's headroom. */
    READ_REPAIR
  }

  private static final System.Logger LOG = System.getLogger(PeerWriteFilter.class.getName());

  /** Stores the writes of a quorum or a deletion durably. */
  CompletableFuture<?> store(List<Cell> cells, Source source) {
    return store(cells, source, 0);
  }

  /**
   * Stores writes durably.
   *
   * @param completeUntil the hybrid time up to which this replica has fetched all writes from a
   *     majority. If it lacks an older write that is handed over, the key counts as deleted
   */
  CompletableFuture<?> store(List<Cell> cells, Source source, long completeUntil) {
    if (source == Source.DELETION) {
      return onDisk(() -> storeAll(within(Scope.DELETIONS, cells)));
    }
    long recent = Math.max(stamps.ago(stamps.timing().maxAge()), replica.store().purgedUntil());
    if (source == Source.QUORUM && cells.stream().allMatch(cell -> time(cell) >= recent)) {
      return replica.store(cells);
    }
    Priority priority = source == Source.READ_REPAIR ? Priority.READ_REPAIR : Priority.DATA;
    return onDisk(() -> {
      List<Cell> needed = sift(cells, source, completeUntil);
      return needed.isEmpty() ? storeAll(needed) : replica.store(needed, priority);
    });
  }

  private List<Cell> sift(List<Cell> cells, Source source, long completeUntil) {
    boolean isHandedOver = source == Source.HANDOFF || source == Source.REBUILD;
    List<Cell> needed = new ArrayList<>();
    int dropped = 0;
    for (Cell cell : cells) {
      // If a tombstone here supersedes the write, skip the write now. The tombstone could be purged
      // before the write is merged, and the key would return.
      if (replica.store().has(cell) || isObsoleteTombstone(cell)) {
        continue;
      }
      if (source == Source.UNREPLICATED || cell.isDeletion() || !mayHaveBeenDeleted(cell)) {
        needed.add(cell);
      } else if (isHandedOver && time(cell) < completeUntil) {
        dropped++;
      } else if (source == Source.REBUILD || (source == Source.READ_REPAIR && replica.isFull())) {
        // The sender is a member, and no tombstone is purged while a member holds the value. So
        // this replica has more likely missed the write than forgotten its deletion.
        needed.add(cell);
      } else {
        throw KvException.notApplied(
            ErrorCode.UNAVAILABLE,
            "group %s: the replica cannot tell yet whether an old write was deleted"
                .formatted(replica.group()));
      }
    }
    if (dropped > 0) {
      LOG.log(
          System.Logger.Level.INFO,
          "group %s drops %s writes of another replica: they are older than its purged tombstones, and no member has them"
              .formatted(replica.group(), dropped));
    }
    return needed;
  }

  /**
   * Returns whether a cell is a tombstone that deletes nothing here, and is as old as purged ones.
   * The replicas purge at different times, and must not hand such tombstones back and forth.
   */
  private boolean isObsoleteTombstone(Cell cell) {
    return cell.isTombstone() && mayHaveBeenDeleted(cell);
  }

  /**
   * Returns whether a write may have been deleted without a trace: its key has no cell here, and
   * later tombstones have been purged.
   */
  private boolean mayHaveBeenDeleted(Cell cell) {
    LastWriteWinsStore store = replica.store();
    return !store.contains(cell.keyspace(), cell.key()) && time(cell) < store.purgedUntil();
  }

  /**
   * Starts to store what fits of a peer's recent fast writes, and returns whether all are accepted.
   * Anti-entropy fetches the others.
   */
  boolean storePushed(List<Cell> cells) {
    long oldest = stamps.ago(stamps.timing().maxAge());
    List<Cell> recent = cells.stream().filter(cell -> time(cell) >= oldest).toList();
    CompletableFuture<Long> whole = storeAll(recent);
    var _ = orWhatFits(whole, recent);
    return recent.size() == cells.size() && !whole.isCompletedExceptionally();
  }

  /**
   * Stores what fits of the writes that anti-entropy has fetched, and returns whether all did. Even
   * old values are safe: they come from a member, and no tombstone is purged while a member holds
   * the value that it deletes.
   */
  CompletableFuture<Boolean> storeFetched(List<Cell> cells) {
    return onDisk(
        () -> storeWhatFits(cells.stream().filter(cell -> !isObsoleteTombstone(cell)).toList()));
  }

  private CompletableFuture<Boolean> storeWhatFits(List<Cell> cells) {
    return orWhatFits(storeAll(cells), cells);
  }

  private CompletableFuture<Boolean> orWhatFits(CompletableFuture<Long> whole, List<Cell> cells) {
    CompletableFuture<Boolean> stored = whole.thenApply(done -> true);
    for (Scope scope : List.of(Scope.HELD_KEYS, Scope.DELETIONS)) {
      stored =
          stored.exceptionallyCompose(failure ->
              isNoSpace(failure)
                  ? onDisk(() -> storeAll(within(scope, cells)).thenApply(done -> false))
                  : CompletableFuture.failedFuture(failure));
    }
    return stored;
  }

  static boolean isNoSpace(Throwable failure) {
    return Futures.unwrap(failure) instanceof KvException why && why.code() == ErrorCode.NO_SPACE;
  }

  private List<Cell> within(Scope scope, List<Cell> cells) {
    LastWriteWinsStore store = replica.store();
    return cells.stream()
        .filter(cell -> scope.includes(cell, () -> store.contains(cell.keyspace(), cell.key())))
        .toList();
  }

  private CompletableFuture<Long> storeAll(List<Cell> cells) {
    return cells.isEmpty()
        ? CompletableFuture.completedFuture(0L)
        : replica.store(cells, replica.catchUpPriority());
  }

  private <T> CompletableFuture<T> onDisk(Supplier<CompletableFuture<T>> task) {
    return CompletableFuture.completedFuture(task).thenComposeAsync(Supplier::get, diskExecutor);
  }

  private static long time(Cell cell) {
    return ValueHeader.trusted(cell.stored()).index();
  }
}
