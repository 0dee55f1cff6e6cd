package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.records.IndexList.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the new values of one draft against the rows that may lack their entries in a unique
 * index. Not thread-safe.
 *
 * <p>A {@linkplain NoteSweeps sweep} may do less than that, which is acceptable while a constraint
 * is being introduced. If the table has had another unique version of the index, every release
 * relies on the constraint, so two further rules apply:
 *
 * <ul>
 *   <li>A write fails unless one of the declared versions can check all rows.
 *   <li>Processes that declare different versions compete for no entry, and their sweeps may miss
 *       each other's writes. So each rewrites the <em>fence</em> of the versions that it lacks, and
 *       is conditional on the fence of its own as it was before the sweep.
 * </ul>
 */
final class UniqueCheck<V> {
  private final TableLayout<?, V> layout;
  private final Draft draft;
  private final @Nullable Transaction tx;

  /** Each index is swept once for a draft. */
  private final Map<IndexId, NotedValues> swept = new HashMap<>();

  UniqueCheck(TableLayout<?, V> layout, Draft draft, @Nullable Transaction tx) {
    this.layout = layout;
    this.draft = draft;
    this.tx = tx;
  }

  /** Returns whether a list could make a write fail, so that the write must not guess it. */
  boolean mayRefuse(IndexList list) {
    for (Indexer<V> indexer : layout.indexers.values()) {
      if (list.needsWork(indexer.index.id) && isReplacing(indexer, list)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the rows that may have the value of a unique entry without having the entry. */
  List<Bytes> rowsLacking(Indexer<V> indexer, IndexList list, Bytes entry) {
    if (!checksAllRows(indexer, list)
        && isReplacing(indexer, list)
        && otherVersions(indexer, list).stream()
            .map(layout.indexers::get)
            .noneMatch(other -> other != null && checksAllRows(other, list))) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "%s cannot check a new value for duplicates, because it %s; Table.awaitIndexes waits for it, and reports any obstacle. To change a unique index without a pause, declare both versions for one release"
              .formatted(
                  indexer,
                  list.state(indexer.index.id) == State.BUILDING
                      ? "is still being built"
                      : "is far behind, or lacks rows that this process cannot decode"));
    }
    return sweep(indexer, list).candidates(entry);
  }

  /** If a row takes a new value, makes the concurrent writes of other versions check again. */
  void fenceOtherVersions(
      Indexer<V> indexer, IndexList list, StoredRow<V> before, StoredRow<V> after) {
    List<IndexId> undeclared = undeclaredVersions(indexer, list);
    if (!undeclared.isEmpty()
        && !indexer.entriesOrNone(before).containsAll(indexer.entriesOrNone(after))) {
      undeclared.forEach(other -> draft.put(layout.fenceKey(other), Bytes.EMPTY));
    }
  }

  /**
   * Returns whether the application relies on the constraint because of another version. One that
   * was dropped counts only during the build, and so not for the rest of the table's life.
   */
  private boolean isReplacing(Indexer<V> indexer, IndexList list) {
    boolean isBuilding = list.state(indexer.index.id) == State.BUILDING;
    return otherVersions(indexer, list).stream()
        .map(list::state)
        .anyMatch(state -> state == State.DROPPED ? isBuilding : state != State.BUILDING);
  }

  private boolean checksAllRows(Indexer<V> indexer, IndexList list) {
    if (!list.needsWork(indexer.index.id)) {
      return list.state(indexer.index.id) == State.READY;
    }
    NotedValues values = sweep(indexer, list);
    // A later release may have written a row that only its own version can index.
    return !values.isPartial()
        && (!values.hasUndecodableRow() || undeclaredVersions(indexer, list).isEmpty());
  }

  private NotedValues sweep(Indexer<V> indexer, IndexList list) {
    return swept.computeIfAbsent(
        indexer.index.id,
        id -> {
          // A version that is ready has met no process that lacks it, so its entries decide.
          if (!undeclaredVersions(indexer, list).isEmpty()
              && otherVersions(indexer, list).stream()
                  .noneMatch(other ->
                      layout.indexers.containsKey(other) && list.state(other) == State.READY)) {
            var _ = draft.stored(layout.fenceKey(id));
          }
          IndexMaintenance work = MaintenanceLoop.add(indexer);
          return (list.state(id) == State.BUILDING ? work.rowSweeps : work.sweeps).read(tx);
        });
  }

  private List<IndexId> undeclaredVersions(Indexer<V> indexer, IndexList list) {
    List<IndexId> others = otherVersions(indexer, list);
    return others.isEmpty()
        ? others
        : others.stream().filter(other -> layout.isUndeclared(other, list)).toList();
  }

  /** Returns the other unique versions of a unique index, including dropped ones. */
  private static List<IndexId> otherVersions(Indexer<?> indexer, IndexList list) {
    return indexer.index.isUnique ? list.otherUniqueVersions(indexer.index.id) : List.of();
  }
}
