package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.records.IndexList.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
  private final EntrySearch search;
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
    this.search = new EntrySearch(layout);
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
    } else if (new ForgottenIndexes(layout).renew(list, index)) {
      return true;
    } else if (list.state(index) == State.NOTED) {
      return resolveNotes(list);
    } else if (!list.items().containsKey(index)) {
      draft.put(layout.listKey, list.including(indexer.index, layout.context::wallMillis).encode());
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
    var _ = draft.commit();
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
    boolean isNoted = list.state(index) == State.NOTED;
    Map<Bytes, Optional<Version>> firstRead = new HashMap<>();
    for (boolean isRetry = false; ; isRetry = true) {
      List<Bytes> batch = ids.subList(0, Math.min(size, ids.size()));
      Try<V> tried = tryToIndex(list, batch, progress, firstRead);
      if (tried == null) {
        return null;
      } else if (tried.hasCommitted) {
        // The build leaves notes for its problems, so they are counted with the notes.
        if (isNoted) {
          tried.rewrites.forEach(rewrite -> count(rewrite.row, rewrite.problem));
        }
        if (!isRetry && batch.size() == size) {
          int maxSize = isNoted ? MAX_NOTES_PER_STEP : RecordReads.BATCH;
          size = RecordReads.nextSize(size, tried.rowsRead, maxSize);
        }
        return tried.lastId;
      }
      size = Math.max(Math.min(MIN_ROWS, size), batch.size() / 2);
    }
  }

  /**
   * One try at a batch.
   *
   * @param rowsRead how many rows of the batch were read, which is fewer than all if they are large
   * @param lastId the last ID that is done if the try has committed
   */
  private record Try<V>(
      boolean hasCommitted, int rowsRead, Bytes lastId, List<Rewrite<V>> rewrites) {}

  /** A row that a try has indexed, or why it could not. */
  private record Rewrite<V>(StoredRow<V> row, @Nullable KvException problem) {}

  /** The stored row and note of an ID. Null means absent. */
  private record RowAndNote(Bytes id, @Nullable Entry row, @Nullable Entry note) {}

  /**
   * Reads the first rows of a batch, and indexes them in one conditional write.
   *
   * @param firstRead the version of each row when a try at this batch first read it; this try adds
   *     to it
   * @return null if the batch is out of date
   */
  private @Nullable Try<V> tryToIndex(
      IndexList list,
      List<Bytes> batch,
      @Nullable Bytes progress,
      Map<Bytes, Optional<Version>> firstRead) {
    State state = list.state(index);
    Draft draft = Draft.reading(layout.context, reads);
    List<RowAndNote> read = readFirst(draft, batch);
    List<StoredRow<V>> rows = selectUnchanged(draft, read, firstRead, state == State.NOTED);
    if (isOutOfDate(draft, list, progress)) {
      return null;
    }
    Bytes lastId = read.getLast().id;
    List<Rewrite<V>> rewrites = new ArrayList<>();
    Set<Bytes> unknown = new HashSet<>();
    for (StoredRow<V> row : rows) {
      rewrites.add(
          new Rewrite<>(row, indexer.rewrite(draft, row, row, key -> List.of(), unknown::add)));
      if (draft.writeCount() >= MAX_WRITES) {
        lastId = row.id;
        break;
      }
    }
    search.deleteEntries(draft, index, unknown);
    if (state == State.BUILDING) {
      draft.put(layout.progressKey(index), KeyRange.after(layout.rowKey(lastId)));
    }
    return new Try<>(draft.commit(), read.size(), lastId, rewrites);
  }

  /** Returns whether the list or the progress no longer fits a batch that was chosen with them. */
  private boolean isOutOfDate(Draft draft, IndexList list, @Nullable Bytes progress) {
    Entry storedList = draft.stored(layout.listKey);
    State state = layout.accept(storedList).state(index);
    // The rows that a build has chosen may be those of a table that was dropped since.
    boolean isSameTable = state != State.BUILDING || Objects.equals(list.entry(), storedList);
    return state != list.state(index)
        || !isSameTable
        || !Objects.equals(progress, draft.get(layout.progressKey(index)));
  }

  /**
   * Reads the list and the progress into a draft, and returns the first rows with their notes, at
   * least one. That normally takes one request.
   */
  private List<RowAndNote> readFirst(Draft draft, List<Bytes> ids) {
    Bytes progressKey = layout.progressKey(index);
    List<Bytes> keys = new ArrayList<>(List.of(layout.listKey, progressKey));
    for (Bytes id : ids) {
      keys.add(layout.rowKey(id));
      keys.add(indexer.notes.concat(id));
    }
    Iterator<@Nullable Entry> entries = reads.getFirst(keys, 4).iterator();
    draft.know(layout.listKey, entries.next());
    draft.know(progressKey, entries.next());
    List<RowAndNote> read = new ArrayList<>();
    for (Iterator<Bytes> id = ids.iterator(); entries.hasNext(); ) {
      Entry row = entries.next();
      // The read may end between a row and its note, and that row then does not count.
      if (entries.hasNext()) {
        read.add(new RowAndNote(id.next(), row, entries.next()));
      }
    }
    return read;
  }

  /** Returns the rows that the step must index, and makes the draft depend on only those. */
  private List<StoredRow<V>> selectUnchanged(
      Draft draft,
      List<RowAndNote> read,
      Map<Bytes, Optional<Version>> firstRead,
      boolean needsNote) {
    List<StoredRow<V>> rows = new ArrayList<>();
    for (RowAndNote each : read) {
      Optional<Version> version = Optional.ofNullable(each.row).map(Entry::version);
      if (firstRead.computeIfAbsent(each.id, first -> version).equals(version)
          && !(needsNote && each.note == null)) {
        Bytes rowKey = layout.rowKey(each.id);
        draft.know(rowKey, each.row);
        draft.know(indexer.notes.concat(each.id), each.note);
        StoredRow<V> row = layout.stored(each.id, draft.get(rowKey));
        indexer.forEachUniqueEntry(row, draft::prefetch);
        rows.add(row);
      }
    }
    return rows;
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
            .transact(tx -> {
              RecordReads txReads = layout.context.reads(tx);
              IndexList list = layout.accept(txReads.get(layout.listKey));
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
            "%s cannot include %s of the rows; replace or delete them, or correct the index and raise its version: %s"
                .formatted(indexer, problemCount, Escapes.of(String.join("; ", problems))));
  }
}
