package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Computes and writes the entries of one index. Thread-safe.
 *
 * <p>During a rolling deployment, a process may write a row without having the function of one of
 * the table's indexes. It leaves a <em>note</em> for that row and index instead. The note holds the
 * row as it was last indexed, from which a process with the function computes the entries to
 * delete. A row that cannot be indexed, such as a duplicate that a build finds, also keeps a note.
 * So in a built index:
 *
 * <ul>
 *   <li>A row without a note has exactly the entries that its value gives.
 *   <li>A row with a note has at most the entries that the note's value gives. Lookups read such
 *       rows directly.
 * </ul>
 *
 * <p>That value may be one that only a later release can decode. A method that changes entries then
 * reports the row as <em>unknown</em>, and its caller finds them with an {@link EntrySearch}.
 */
final class Indexer<V> {
  /** The value of a note for a row that has no entries. The empty value could be a row. */
  static final Bytes NO_ROW = utf8("\0no row\0");

  /** The keys of a row's entries, or none and the reason why they cannot be computed. */
  private record Computed(NavigableSet<Bytes> keys, @Nullable KvException failure) {}

  final TableLayout<?, V> layout;
  final Index<V, ?> index;
  final Bytes entries;
  final Bytes notes;

  Indexer(TableLayout<?, V> layout, Index<V, ?> index) {
    this.layout = layout;
    this.index = index;
    this.entries = layout.entries(index.id);
    this.notes = layout.notes(index.id);
  }

  /** Records a write for an index that this process does not declare. */
  static void note(Draft draft, Bytes noteKey, StoredRow<?> before, StoredRow<?> after) {
    Bytes note = draft.get(noteKey);
    if (note == null) {
      draft.put(noteKey, Objects.requireNonNullElse(before.bytes, NO_ROW));
    } else if (note.equals(NO_ROW) && after.bytes == null) {
      draft.delete(noteKey);
    }
  }

  /** Returns the keys of a row's entries, which may be too long to store. */
  NavigableSet<Bytes> entriesOf(StoredRow<V> row) {
    NavigableSet<Bytes> keys = new TreeSet<>();
    if (row.bytes != null) {
      V value = row.value(index.id);
      try {
        index.forEachValue(value, row.id, each -> keys.add(entries.concat(each)));
      } catch (RuntimeException e) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "%s: cannot compute the index value (%s); correct the row, or return null to leave it out"
                .formatted(describe(row), e),
            e);
      }
    }
    return keys;
  }

  /** Like {@link #entriesOf}, but a row whose values cannot be computed has no entries. */
  NavigableSet<Bytes> entriesOrNone(StoredRow<V> row) {
    return compute(row).keys;
  }

  /** Returns whether this process can compute the entries for the value of a row or a note. */
  boolean canCompute(Bytes id, Bytes value) {
    return compute(noted(id, value)).failure == null;
  }

  private StoredRow<V> noted(Bytes id, @Nullable Bytes note) {
    return layout.stored(id, NO_ROW.equals(note) ? null : note);
  }

  private Computed compute(StoredRow<V> row) {
    try {
      return new Computed(entriesOf(row), null);
    } catch (KvException e) {
      return new Computed(new TreeSet<>(), e);
    }
  }

  /** Passes on the unique entries whose owners a write of this row may have to read. */
  void forEachUniqueEntry(StoredRow<V> row, Consumer<Bytes> action) {
    if (index.isUnique) {
      entriesOrNone(row).stream().filter(Indexer::fits).forEach(action);
    }
  }

  /** Changes the entries of a row that has exactly those of {@code before}. */
  void update(Draft draft, StoredRow<V> before, StoredRow<V> after, Consumer<Bytes> unknown) {
    Computed computed = compute(before);
    if (computed.failure != null) {
      unknown.accept(before.id);
    }
    Set<Bytes> old = computed.keys;
    for (Bytes key : entriesOf(after)) {
      if (!old.remove(key)) {
        if (index.isUnique && fits(key)) {
          draft.expect(key, null);
        }
        KvException obstacle = obstacle(draft, key, after);
        if (obstacle != null) {
          throw obstacle;
        }
        draft.put(key, after.id);
      }
    }
    old.stream().filter(Indexer::fits).forEach(draft::delete);
  }

  /**
   * Writes all entries of a row that may lack some or have a note. A fault fails the write only if
   * the write introduces it, so a row that a build cannot index stays writable.
   *
   * <pre>
   * the new row                   the old row             result
   * can be indexed                any                     has its entries, and no note
   * has no computable values      had none either         has no entries, and a note
   *                               had some, or is absent  the write fails
   * has a duplicate or oversized  had that value          has its other entries, and a note
   *   value                       did not                 the write fails
   * </pre>
   *
   * @param noted gives the rows that may have the value of a unique entry without having the entry
   * @return why the row keeps a note, or null if it is fully indexed
   */
  @Nullable KvException rewrite(
      Draft draft,
      StoredRow<V> before,
      StoredRow<V> after,
      Function<Bytes, List<Bytes>> noted,
      Consumer<Bytes> unknown) {
    Computed old = compute(before);
    Computed wanted = Objects.equals(before.bytes, after.bytes) ? old : compute(after);
    KvException problem = wanted.failure;
    if (problem != null && old.failure == null) {
      throw problem;
    }

    Bytes noteKey = notes.concat(after.id);
    Bytes note = draft.get(noteKey);
    Computed ofNote = compute(noted(after.id, note));
    if (note != null && !note.equals(before.bytes)) {
      if (ofNote.failure != null) {
        unknown.accept(after.id);
      }
    } else if (old.failure != null
        && !Objects.equals(before.bytes, after.bytes)
        // A row that is noted because the function throws has no entries.
        && (note == null || before.isUndecodable())) {
      unknown.accept(after.id);
    }
    Set<Bytes> stale = ofNote.keys;
    stale.addAll(old.keys);
    stale.removeAll(wanted.keys);
    deleteOwned(draft, stale, after.id);
    for (Bytes key : wanted.keys) {
      KvException obstacle = obstacle(draft, key, after);
      if (obstacle == null && index.isUnique && !old.keys.contains(key)) {
        obstacle = duplicate(draft, key, after, noted.apply(key));
      }
      if (obstacle == null) {
        draft.put(key, after.id);
      } else if (old.keys.contains(key)) {
        problem = obstacle;
      } else {
        throw obstacle;
      }
    }

    if (problem == null && note != null) {
      draft.delete(noteKey);
    } else if (problem != null && !Objects.equals(note, after.bytes)) {
      draft.put(noteKey, requireNonNull(after.bytes));
    }
    return problem;
  }

  /** Deletes a row's entries, except those of unique values that another row has taken since. */
  private void deleteOwned(Draft draft, Set<Bytes> keys, Bytes id) {
    for (Bytes key : keys) {
      if (fits(key) && (!index.isUnique || id.equals(draft.get(key)))) {
        draft.delete(key);
      }
    }
  }

  /** Returns why a row cannot have an entry, or null if it can. */
  @Nullable KvException obstacle(Draft draft, Bytes key, StoredRow<V> row) {
    if (!fits(key)) {
      return KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "%s: the index entry has %s bytes (expected: <= %s); index a hash or the beginning of the value"
              .formatted(describe(row), key.length(), Keys.MAX_BYTES));
    }
    Bytes owner = index.isUnique ? draft.get(key) : null;
    return owner == null ? null : duplicate(draft, key, row, List.of(owner));
  }

  /** Returns the failure for a row if one of the candidates has the value of its entry. */
  private @Nullable KvException duplicate(
      Draft draft, Bytes key, StoredRow<V> row, List<Bytes> candidates) {
    for (Bytes other : candidates) {
      if (!other.equals(row.id)
          && hasValue(layout.stored(other, draft.get(layout.rowKey(other))), key)) {
        return new DuplicateException(
            index.name(),
            "%s: the row with key %s has the same value, which must be unique"
                .formatted(describe(row), layout.keyText(other)));
      }
    }
    return null;
  }

  /**
   * An entry may be stale, so its row decides. A row that this process cannot read keeps its value.
   */
  private boolean hasValue(StoredRow<V> owner, Bytes key) {
    Computed values = compute(owner);
    return values.failure != null || values.keys.contains(key);
  }

  static boolean fits(Bytes key) {
    return key.length() <= Keys.MAX_BYTES;
  }

  String describe(StoredRow<V> row) {
    return layout.describe(index.id, row.id);
  }

  @Override
  public String toString() {
    return layout + ", " + index;
  }
}
