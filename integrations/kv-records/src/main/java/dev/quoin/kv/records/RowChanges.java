package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.records.IndexList.State;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds changes of rows to a draft, together with their index entries and notes. A method that takes
 * several rows reads what all of them need in one request, and returns how many it has changed. Not
 * thread-safe.
 */
final class RowChanges<V> {
  private final TableLayout<?, V> layout;
  private final Draft draft;

  private final EntrySearch search;

  /** Whether a delete leaves notes, as it does unless the store has no room for them. */
  private final boolean notesDeletes;

  /** The changed rows whose earlier entries in each index this process cannot compute. */
  private final Map<IndexId, Set<Bytes>> unknown = new HashMap<>();

  private final UniqueCheck<V> unique;
  private @Nullable IndexList storedList;
  private boolean hasNotedDelete;

  RowChanges(
      TableLayout<?, V> layout,
      Draft draft,
      @Nullable Transaction tx,
      EntrySearch search,
      boolean notesDeletes) {
    this.notesDeletes = notesDeletes;
    this.search = search;
    this.layout = layout;
    this.draft = draft;
    this.unique = new UniqueCheck<>(layout, draft, tx);
  }

  int insert(List<StoredRow<V>> rows) {
    IndexList list = layout.lastSeen();
    if (list.entry() != null && !unique.mayRefuse(list)) {
      draft.expect(layout.listKey, list.entry());
    }
    for (StoredRow<V> row : rows) {
      draft.expect(layout.rowKey(row.id), null);
      forEachUniqueEntry(row, entry -> draft.expect(entry, null));
    }
    prefetch(rows);
    for (StoredRow<V> row : rows) {
      StoredRow<V> before = read(row.id);
      if (before.bytes != null) {
        boolean isRepeated = draft.stored(layout.rowKey(row.id)) == null;
        throw new DuplicateException(
            null,
            layout.describe(null, row.id)
                + (isRepeated
                    ? ": the key occurs twice in this call"
                    : ": the row exists; use put or update to replace it"));
      }
      replace(before, row);
    }
    return rows.size();
  }

  int put(List<StoredRow<V>> rows) {
    rows.forEach(row -> forEachUniqueEntry(row, draft::prefetch));
    prefetch(rows);
    rows.forEach(row -> replace(read(row.id), row));
    return rows.size();
  }

  /** Reads the rows again, and deletes those that still match. */
  int delete(List<StoredRow<V>> rows, Predicate<StoredRow<V>> stillMatches) {
    prefetch(rows);
    int deleted = 0;
    for (StoredRow<V> row : rows) {
      StoredRow<V> before = read(row.id);
      if (before.bytes != null && stillMatches.test(before)) {
        replace(before, layout.stored(row.id, null));
        deleted++;
      }
    }
    return deleted;
  }

  /** Completes the draft after its last change. */
  void finish() {
    unknown.forEach((index, ids) -> search.deleteEntries(draft, index, ids));
  }

  private void addUnknown(IndexId index, Bytes id) {
    unknown.computeIfAbsent(index, first -> new HashSet<>()).add(id);
  }

  /** Returns whether a row was deleted with a note for an index that this process lacks. */
  boolean hasNotedDelete() {
    return hasNotedDelete;
  }

  private IndexList storedList() {
    if (storedList == null) {
      storedList = layout.startMaintenance(layout.read(draft));
    }
    return storedList;
  }

  private void forEachUniqueEntry(StoredRow<V> row, Consumer<Bytes> action) {
    layout.indexers.values().forEach(indexer -> indexer.forEachUniqueEntry(row, action));
  }

  private void prefetch(List<StoredRow<V>> rows) {
    if (rows.size() > 1) {
      rows.forEach(row -> prefetch(row.id));
      // The stored list may ask for notes that the remembered one did not.
      var _ = layout.accept(draft.stored(layout.listKey));
      rows.forEach(row -> prefetch(row.id));
    }
  }

  /** Includes a row in the next read, with what {@link #replace} will probably need. */
  private void prefetch(Bytes id) {
    draft.prefetch(layout.listKey);
    IndexList list = layout.lastSeen();
    for (IndexId index : list.items().keySet()) {
      boolean isUndeclared =
          !layout.indexers.containsKey(index) && list.state(index) == State.READY;
      if (list.needsWork(index) || isUndeclared) {
        draft.prefetch(layout.notes(index).concat(id));
      }
    }
    draft.prefetch(layout.rowKey(id));
  }

  /** Says that there is nothing to do unless a row exists; see {@link Draft#needs}. */
  RowChanges<V> needing(Bytes id) {
    draft.needs(layout.rowKey(id));
    return this;
  }

  StoredRow<V> read(Bytes id) {
    prefetch(id);
    return layout.stored(id, draft.get(layout.rowKey(id)));
  }

  /** Changes a row that {@link #read} has returned. */
  void replace(StoredRow<V> before, StoredRow<V> after) {
    IndexList stored = storedList();
    IndexList list = stored;
    // A delete needs no index to be listed, and a full store would reject a longer list.
    boolean isDelete = after.bytes == null;
    for (Indexer<V> indexer : layout.indexers.values()) {
      list = isDelete ? list : list.including(indexer.index, layout.context::wallMillis);
      State state = list.state(indexer.index.id);
      Consumer<Bytes> isUnknown = id -> addUnknown(indexer.index.id, id);
      if (state == State.READY) {
        indexer.update(draft, before, after, isUnknown);
      } else if (state != State.DROPPED) {
        var _ =
            indexer.rewrite(
                draft, before, after, key -> unique.rowsLacking(indexer, stored, key), isUnknown);
      }
      unique.fenceOtherVersions(indexer, stored, before, after);
    }
    for (IndexId index : stored.items().keySet()) {
      if (!layout.isUndeclared(index, stored)) {
        continue;
      }
      Bytes noteKey = layout.notes(index).concat(after.id);
      if (isDelete && !notesDeletes) {
        addUnknown(index, after.id);
        if (draft.get(noteKey) != null) {
          draft.delete(noteKey);
        }
      } else {
        hasNotedDelete |= isDelete;
        Indexer.note(draft, noteKey, before, after);
        new ForgottenIndexes(layout).warnOnce(index);
        if (stored.state(index) == State.READY) {
          list = list.with(index, State.NOTED).attended(index, layout.context.wallMillis());
        }
      }
    }
    if ((stored.entry() == null && !isDelete) || !list.equals(stored)) {
      draft.put(layout.listKey, list.encode());
    }
    if (after.bytes == null) {
      draft.delete(layout.rowKey(after.id));
    } else {
      draft.put(layout.rowKey(after.id), after.bytes);
    }
  }
}
