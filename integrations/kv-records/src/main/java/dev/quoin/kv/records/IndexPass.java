package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.records.IndexList.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One pass over what an index lacks: the rest of its build, and then its notes. Each step is one
 * conditional request, so any number of processes may run passes, and may die at any time. Not
 * thread-safe.
 *
 * <p>A step that insisted on all its rows would never commit on a busy table. It need not: once the
 * index is listed, every writer indexes or notes its own row. So after a conflict, the step leaves
 * out the rows that have changed.
 */
final class IndexPass<V> {
  /** Ends a step early if its rows have many values each. */
  private static final int MAX_WRITES = 4_096;

  private static final int MAX_NAMED_PROBLEMS = 10;

  /** How long to leave the build to another builder that has just completed the same step. */
  private static final Duration YIELD = Duration.ofMillis(200);

  private final Indexer<V> indexer;
  private final TableLayout<?, V> schema;
  private final IndexId index;
  private final RecordReads source;
  private final List<String> problems = new ArrayList<>();
  private long problemCount;
  private long resolvedNotes;
  private boolean isFinal;
  private Bytes nextNote;

  /**
   * Writers may append rows and notes forever, so the pass ends after the last ones that it saw at
   * first. The index was listed by then, so a later row has its entries or a note.
   */
  private @Nullable Bytes endOfRows;

  private @Nullable Bytes endOfNotes;

  IndexPass(Indexer<V> indexer) {
    this.indexer = indexer;
    this.schema = indexer.schema;
    this.index = indexer.index.id;
    this.source = schema.storage.source();
    this.nextNote = indexer.notes;
  }

  /**
   * Does a bounded amount of work, and returns whether there is more. May be repeated after a
   * failure.
   */
  boolean step() throws InterruptedException {
    Draft draft = Draft.reading(schema.storage, source);
    Bytes progressKey = schema.progressKey(index);
    draft.prefetch(progressKey);
    IndexList list = schema.parse(draft.stored(schema.listKey));
    if (!list.needsWork(index)) {
      isFinal = true;
      return false;
    } else if (list.state(index) == State.NOTED) {
      return resolveNotes(list);
    } else if (!list.items().containsKey(index)) {
      draft.put(schema.listKey, list.including(indexer.index).encode());
    } else {
      Bytes from = draft.get(progressKey);
      if (endOfRows == null) {
        endOfRows = endOf(schema.rows);
      }
      List<Entry> rows = next(from == null ? schema.rows : from, endOfRows);
      if (rows.isEmpty()) {
        draft.delete(progressKey);
        draft.put(schema.listKey, list.with(index, State.NOTED).encode());
      } else if (index(list, ids(schema.rows, rows), from) == null) {
        schema.storage.sleep(YIELD);
      }
    }
    // After a conflict, the next step starts from what is stored then.
    var unused = draft.commit();
    return true;
  }

  private boolean resolveNotes(IndexList list) {
    if (endOfNotes == null) {
      endOfNotes = endOf(indexer.notes);
    }
    List<Entry> notes = next(nextNote, endOfNotes);
    if (notes.isEmpty()) {
      return false;
    }
    Bytes last = index(list, ids(indexer.notes, notes), null);
    if (last == null) {
      return true;
    }
    nextNote = KeyRange.after(indexer.notes.concat(last));
    return nextNote.compareTo(endOfNotes) < 0;
  }

  /** Returns the key after the last one that is stored under a prefix now. */
  private Bytes endOf(Bytes prefix) {
    List<Entry> last = source.list(Scan.range(Keys.under(prefix)).reversed().keysOnly().limit(1));
    return last.isEmpty() ? prefix : KeyRange.after(last.get(0).key());
  }

  private List<Entry> next(Bytes from, Bytes end) {
    return source.list(Scan.range(KeyRange.of(from, end)).keysOnly().limit(RecordReads.BATCH));
  }

  private static List<Bytes> ids(Bytes prefix, List<Entry> entries) {
    return entries.stream().map(entry -> Keys.withoutPrefix(prefix, entry.key())).toList();
  }

  /**
   * Indexes the first rows of a batch, normally all.
   *
   * @param progress the stored progress of the build when the batch was chosen
   * @return the last ID that is done, or null if the progress or the state of the index has changed
   */
  private @Nullable Bytes index(IndexList list, List<Bytes> ids, @Nullable Bytes progress) {
    Bytes progressKey = schema.progressKey(index);
    Map<Bytes, Optional<Version>> firstRead = new HashMap<>();
    while (true) {
      Draft draft = Draft.reading(schema.storage, source);
      draft.prefetch(schema.listKey);
      draft.prefetch(progressKey);
      List<StoredRow<V>> rows = readUnchanged(draft, ids, firstRead);
      State state = schema.parse(draft.stored(schema.listKey)).state(index);
      if (state != list.state(index) || !Objects.equals(progress, draft.get(progressKey))) {
        return null;
      }
      Bytes last = ids.get(ids.size() - 1);
      List<@Nullable KvException> results = new ArrayList<>();
      for (StoredRow<V> row : rows) {
        results.add(indexer.rewrite(draft, row, row));
        if (draft.writeCount() >= MAX_WRITES) {
          last = row.id;
          break;
        }
      }
      if (state == State.BUILDING) {
        draft.put(progressKey, KeyRange.after(schema.rowKey(last)));
      }
      if (draft.commit()) {
        // The build leaves notes for its problems, so they are counted with the notes.
        if (state == State.NOTED) {
          results.forEach(this::count);
        }
        return last;
      }
    }
  }

  private List<StoredRow<V>> readUnchanged(
      Draft draft, List<Bytes> ids, Map<Bytes, Optional<Version>> firstRead) {
    for (Bytes id : ids) {
      draft.prefetch(schema.rowKey(id));
      draft.prefetch(indexer.notes.concat(id));
    }
    List<StoredRow<V>> rows = new ArrayList<>();
    for (Bytes id : ids) {
      Bytes key = schema.rowKey(id);
      Optional<Version> version = Optional.ofNullable(draft.stored(key)).map(Entry::version);
      if (firstRead.computeIfAbsent(id, first -> version).equals(version)) {
        StoredRow<V> row = schema.stored(id, draft.get(key));
        indexer.forEachUniqueEntry(row, draft::prefetch);
        rows.add(row);
      } else {
        draft.forget(key);
        draft.forget(indexer.notes.concat(id));
      }
    }
    return rows;
  }

  private void count(@Nullable KvException problem) {
    if (problem == null) {
      resolvedNotes++;
    } else if (problemCount++ < MAX_NAMED_PROBLEMS) {
      problems.add(String.valueOf(problem.getMessage()));
    }
  }

  /**
   * Marks the index as ready if it has no notes, after which lookups and writes stop reading them.
   */
  void markReady() {
    if (isFinal) {
      return;
    }
    isFinal =
        schema
            .storage
            .kv()
            .transact(
                tx -> {
                  RecordReads reads = schema.storage.source(tx);
                  IndexList list = schema.parse(reads.get(schema.listKey));
                  if (list.state(index) != State.NOTED
                      || !reads
                          .list(Scan.range(Keys.under(indexer.notes)).keysOnly().limit(1))
                          .isEmpty()) {
                    return false;
                  }
                  tx.put(
                      schema.storage.keyspace().name(),
                      schema.listKey,
                      list.with(index, State.READY).encode());
                  return true;
                });
  }

  /** Returns whether the index was found to need no further pass. */
  boolean isFinal() {
    return isFinal;
  }

  boolean hasResolvedNotes() {
    return resolvedNotes > 0;
  }

  /** Describes the rows that cannot be indexed, if there are any. */
  Optional<String> problems() {
    return problems.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s cannot include %s of the rows; replace or delete them, or correct the index and raise its version:\n  %s"
                .formatted(indexer, problemCount, String.join("\n  ", problems)));
  }
}
