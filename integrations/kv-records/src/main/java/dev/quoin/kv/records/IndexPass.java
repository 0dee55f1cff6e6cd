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
 * out the rows that have changed, and takes half as many.
 */
final class IndexPass<V> {
  /** Ends a step early if its rows have many values each. */
  private static final int MAX_WRITES = 4_096;

  /**
   * A step takes three round trips, in each of which every busy writer leaves a note. So steps over
   * notes may grow to this size. A build has no such race, and its steps stay small.
   */
  private static final int MAX_NOTES_PER_STEP = 1_024;

  /** A step of this many rows shrinks no further after a conflict. */
  private static final int MIN_ROWS = 16;

  private static final int MAX_NAMED_PROBLEMS = 10;

  /** How long to leave the work to another pass that has just completed the same step. */
  private static final Duration YIELD = Duration.ofMillis(200);

  private final Indexer<V> indexer;
  private final TableLayout<?, V> layout;
  private final IndexId index;
  private final RecordReads reads;
  private final List<String> problems = new ArrayList<>();
  private final NotedValues stuck = new NotedValues(null);
  private long problemCount;
  private long resolvedNotes;
  private long resolvedBefore;
  private boolean isFinal;
  private Bytes nextNote;

  /** How many rows the next step takes. */
  private int size = RecordReads.BATCH;

  /**
   * Writers may append rows and notes forever, so the pass ends after the last ones that it saw at
   * first. The index was listed by then, so a later row has its entries or a note.
   */
  private @Nullable EndOfRows endOfRows;

  private @Nullable Bytes endOfNotes;

  /** The last row of the table, without its value, at a time when it had this list. */
  private record EndOfRows(@Nullable Entry list, @Nullable Entry row) {}

  IndexPass(Indexer<V> indexer) {
    this.indexer = indexer;
    this.layout = indexer.layout;
    this.index = indexer.index.id;
    this.reads = layout.context.reads();
    this.nextNote = indexer.notes;
  }

  /** Returns the pass that follows this one. */
  IndexPass<V> next() {
    IndexPass<V> next = new IndexPass<>(indexer);
    next.resolvedBefore = resolvedNotes;
    next.size = size;
    return next;
  }

  /**
   * Does a bounded amount of work, and returns whether there is more. May be repeated after a
   * failure.
   */
  boolean step() throws InterruptedException {
    Draft draft = Draft.reading(layout.context, reads);
    Bytes progressKey = layout.progressKey(index);
    draft.prefetch(progressKey);
    IndexList list = layout.read(draft);
    if (!list.needsWork(index)) {
      isFinal = true;
      return false;
    } else if (list.state(index) == State.NOTED) {
      return resolveNotes(list);
    } else if (!list.items().containsKey(index)) {
      draft.put(layout.listKey, list.including(indexer.index).encode());
    } else {
      Bytes from = draft.get(progressKey);
      Bytes end = endOfRows(list);
      if (end == null) {
        return true;
      }
      List<Entry> rows = next(from == null ? layout.rows : from, end);
      if (rows.isEmpty()) {
        draft.delete(progressKey);
        draft.put(layout.listKey, list.with(index, State.NOTED).encode());
      } else if (index(list, ids(layout.rows, rows), from) == null) {
        layout.context.sleep(YIELD);
      }
    }
    // After a conflict, the next step starts from what is stored then.
    var unused = draft.commit();
    return true;
  }

  private boolean resolveNotes(IndexList list) throws InterruptedException {
    if (endOfNotes == null) {
      endOfNotes = after(indexer.notes, last(indexer.notes));
    }
    List<Entry> notes = next(nextNote, endOfNotes);
    if (notes.isEmpty()) {
      return false;
    }
    long handled = resolvedNotes + problemCount;
    Bytes last = index(list, ids(indexer.notes, notes), null);
    if (last == null) {
      return true;
    } else if (notes.size() >= RecordReads.BATCH && resolvedNotes + problemCount == handled) {
      layout.context.sleep(YIELD);
    }
    nextNote = KeyRange.after(indexer.notes.concat(last));
    return nextNote.compareTo(endOfNotes) < 0;
  }

  /**
   * Returns the key at which the build ends, or null if the list has changed again.
   *
   * <p>Another list may be that of another table, after a drop. But other indexes change the list
   * too, and an end that moved each time might never be reached. So the end stays for as long as
   * its row does, which a drop would have deleted.
   */
  private @Nullable Bytes endOfRows(IndexList list) {
    EndOfRows end = endOfRows;
    if (end == null || !(Objects.equals(end.list, list.entry()) || isUnchanged(end.row))) {
      end = new EndOfRows(list.entry(), last(layout.rows));
      if (!Objects.equals(reads.get(layout.listKey), list.entry())) {
        return null;
      }
    }
    endOfRows = new EndOfRows(list.entry(), end.row);
    return after(layout.rows, end.row);
  }

  private boolean isUnchanged(@Nullable Entry row) {
    Entry now = row == null ? null : reads.get(row.key());
    return row != null && now != null && now.version().equals(row.version());
  }

  /** Returns the last entry that is stored under a prefix now, without its value. */
  private @Nullable Entry last(Bytes prefix) {
    List<Entry> last = reads.list(Scan.range(Keys.under(prefix)).reversed().keysOnly().limit(1));
    return last.isEmpty() ? null : last.get(0);
  }

  private static Bytes after(Bytes prefix, @Nullable Entry last) {
    return last == null ? prefix : KeyRange.after(last.key());
  }

  private List<Entry> next(Bytes from, Bytes end) {
    return reads.list(Scan.range(KeyRange.of(from, end)).keysOnly().limit(size));
  }

  private static List<Bytes> ids(Bytes prefix, List<Entry> entries) {
    return entries.stream().map(entry -> Keys.withoutPrefix(prefix, entry.key())).toList();
  }

  /**
   * Indexes the first rows of a batch, normally all.
   *
   * @param progress the stored progress of the build when the batch was chosen
   * @return the last ID that is done, or null if the batch is out of date
   */
  private @Nullable Bytes index(IndexList list, List<Bytes> ids, @Nullable Bytes progress) {
    Bytes progressKey = layout.progressKey(index);
    Map<Bytes, Optional<Version>> firstRead = new HashMap<>();
    for (boolean isRetry = false; ; isRetry = true) {
      Draft draft = Draft.reading(layout.context, reads);
      List<Bytes> batch = ids.subList(0, Math.min(size, ids.size()));
      Read<V> read = readUnchanged(draft, batch, firstRead, list.state(index) == State.NOTED);
      State state = layout.parse(draft.stored(layout.listKey)).state(index);
      // The rows that a build has chosen may be those of a table that was dropped since.
      boolean isSameTable =
          state != State.BUILDING || Objects.equals(list.entry(), draft.stored(layout.listKey));
      if (state != list.state(index)
          || !isSameTable
          || !Objects.equals(progress, draft.get(progressKey))) {
        return null;
      }
      Bytes last = batch.get(read.count - 1);
      List<@Nullable KvException> results = new ArrayList<>();
      for (StoredRow<V> row : read.rows) {
        results.add(indexer.rewrite(draft, row, row, key -> List.of()));
        if (draft.writeCount() >= MAX_WRITES) {
          last = row.id;
          break;
        }
      }
      if (state == State.BUILDING) {
        draft.put(progressKey, KeyRange.after(layout.rowKey(last)));
      }
      if (draft.commit()) {
        // The build leaves notes for its problems, so they are counted with the notes.
        if (state == State.NOTED) {
          for (int i = 0; i < results.size(); i++) {
            count(read.rows.get(i), results.get(i));
          }
        }
        if (!isRetry && batch.size() == size) {
          size =
              RecordReads.nextSize(
                  size, read.count, state == State.NOTED ? MAX_NOTES_PER_STEP : RecordReads.BATCH);
        }
        return last;
      }
      size = Math.max(Math.min(MIN_ROWS, size), batch.size() / 2);
    }
  }

  /** How many rows of a batch were read, and those of them that the step must index. */
  private record Read<V>(int count, List<StoredRow<V>> rows) {}

  /** Reads the list, the progress, and the first rows with their notes, normally in one request. */
  private Read<V> readUnchanged(
      Draft draft, List<Bytes> ids, Map<Bytes, Optional<Version>> firstRead, boolean needsNote) {
    List<Bytes> keys = new ArrayList<>(List.of(layout.listKey, layout.progressKey(index)));
    for (Bytes id : ids) {
      keys.add(layout.rowKey(id));
      keys.add(indexer.notes.concat(id));
    }
    List<@Nullable Entry> entries = reads.getFirst(keys, 4);
    draft.know(keys.get(0), entries.get(0));
    draft.know(keys.get(1), entries.get(1));
    int count = entries.size() / 2 - 1;
    List<StoredRow<V>> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int at = 2 + 2 * i;
      Optional<Version> version = Optional.ofNullable(entries.get(at)).map(Entry::version);
      if (firstRead.computeIfAbsent(ids.get(i), first -> version).equals(version)
          && !(needsNote && entries.get(at + 1) == null)) {
        draft.know(keys.get(at), entries.get(at));
        draft.know(keys.get(at + 1), entries.get(at + 1));
        StoredRow<V> row = layout.stored(ids.get(i), draft.get(keys.get(at)));
        indexer.forEachUniqueEntry(row, draft::prefetch);
        rows.add(row);
      }
    }
    return new Read<>(count, rows);
  }

  private void count(StoredRow<V> row, @Nullable KvException problem) {
    if (problem == null) {
      resolvedNotes++;
      return;
    }
    stuck.add(indexer, row);
    if (problemCount++ < MAX_NAMED_PROBLEMS) {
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
        layout
            .context
            .kv()
            .transact(
                tx -> {
                  RecordReads txReads = layout.context.reads(tx);
                  IndexList list = layout.parse(txReads.get(layout.listKey));
                  if (list.state(index) != State.NOTED
                      || !txReads
                          .list(Scan.range(Keys.under(indexer.notes)).keysOnly().limit(1))
                          .isEmpty()) {
                    return false;
                  }
                  tx.put(
                      layout.context.keyspace().name(),
                      layout.listKey,
                      list.with(index, State.READY).encode());
                  return true;
                });
  }

  /** Returns whether the index was found to need no further pass. */
  boolean isFinal() {
    return isFinal;
  }

  /** Returns the rows that cannot be indexed. The pass must have ended. */
  NotedValues stuck() {
    return stuck;
  }

  boolean hasResolvedNotes() {
    return resolvedNotes > 0;
  }

  /** Describes the backlog if this pass found more notes than the last, and than lookups read. */
  Optional<String> lag() {
    return resolvedBefore > IndexSearch.MAX_NOTES && resolvedNotes >= resolvedBefore
        ? Optional.of(
            "%s falls behind: while this process indexed %s rows, processes that do not declare the index wrote %s. Lookups fail beyond %s such rows. Finish the deployment, or slow those writers down."
                .formatted(indexer, resolvedBefore, resolvedNotes, IndexSearch.MAX_NOTES))
        : Optional.empty();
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
