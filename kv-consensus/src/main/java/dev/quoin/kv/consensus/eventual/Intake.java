package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.state.Cell;
import dev.quoin.kv.core.state.ContentPages.Scope;
import dev.quoin.kv.core.state.LastWriteWinsStore;
import dev.quoin.kv.spi.internal.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Decides which of the writes that come from another replica are stored. It keeps out those whose
 * tombstones may have been purged, and those for which a full replica has no room. Thread-safe.
 *
 * @param diskExecutor runs the lookups, which may block
 */
record Intake(EventualReplica replica, Stamps stamps, Executor diskExecutor) {
  /** Why a replica sends writes. The ordinals are sent between nodes. */
  enum Source {
    /** A strong write or a read repair, of which the receiver must store all or nothing. */
    QUORUM,

    /** Deletions that go to every member, so that each needs only those of the keys it holds. */
    DELETION,

    /** The writes of a replica that has left or is damaged, which may have been deleted since. */
    HANDOFF,

    /** Like {@link #HANDOFF}, for fast writes that no other replica has ever confirmed. */
    UNSHARED
  }

  /**
   * Stores writes durably.
   *
   * @param isCurrent whether the replica has caught up with its peers
   */
  CompletableFuture<?> store(List<Cell> cells, Source source, boolean isCurrent) {
    if (source == Source.DELETION) {
      return onDisk(() -> storeAll(within(Scope.DELETIONS, cells)));
    }
    long recent = Math.max(stamps.ago(stamps.timing().maxAge()), replica.store().purgedUntil());
    if (source == Source.QUORUM && cells.stream().allMatch(cell -> time(cell) >= recent)) {
      return replica.store(cells);
    }
    return onDisk(() -> storeAll(sift(cells, source, isCurrent)));
  }

  private List<Cell> sift(List<Cell> cells, Source source, boolean isCurrent) {
    List<Cell> needed = new ArrayList<>();
    for (Cell cell : cells) {
      // Storing a superseded write would race with the purge of its tombstone.
      if (replica.store().has(cell)) {
        continue;
      } else if (source == Source.UNSHARED || cell.isDeletion() || !isOutlived(cell)) {
        needed.add(cell);
      } else if (source == Source.QUORUM
          || !isCurrent
          || replica.isFull()
          || replica.isRefilling()) {
        throw KvException.notApplied(
            ErrorCode.UNAVAILABLE,
            "group %s: the replica cannot tell yet whether an old write was deleted"
                .formatted(replica.group()));
      }
    }
    return needed;
  }

  /**
   * Returns whether a key has no cell, and a tombstone later than this one may have been purged.
   */
  private boolean isOutlived(Cell cell) {
    LastWriteWinsStore store = replica.store();
    return !store.contains(cell.keyspace(), cell.key()) && time(cell) < store.purgedUntil();
  }

  /** Stores what fits of a peer's recent fast writes. Anti-entropy fetches the others. */
  void storePushed(List<Cell> cells) {
    long recent = stamps.ago(stamps.timing().maxAge());
    var unused = storeWhatFits(cells.stream().filter(cell -> time(cell) >= recent).toList());
  }

  /**
   * Stores what fits of the writes that a member holds, and returns whether all did. None of them
   * can have outlived its tombstone, because a purge waits for every member.
   */
  CompletableFuture<Boolean> storeFetched(List<Cell> cells) {
    // The replicas purge at different times, and must not hand their tombstones back and forth.
    return onDisk(
        () ->
            storeWhatFits(
                cells.stream().filter(cell -> !cell.isTombstone() || !isOutlived(cell)).toList()));
  }

  private CompletableFuture<Boolean> storeWhatFits(List<Cell> cells) {
    CompletableFuture<Boolean> stored = storeAll(cells).thenApply(done -> true);
    for (Scope scope : List.of(Scope.HELD_KEYS, Scope.DELETIONS)) {
      stored =
          stored.exceptionallyCompose(
              failure ->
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
    return cells.isEmpty() ? CompletableFuture.completedFuture(0L) : replica.store(cells);
  }

  private <T> CompletableFuture<T> onDisk(Supplier<CompletableFuture<T>> task) {
    return CompletableFuture.supplyAsync(task, diskExecutor).thenCompose(result -> result);
  }

  private static long time(Cell cell) {
    return ValueHeader.trusted(cell.stored()).index();
  }
}
