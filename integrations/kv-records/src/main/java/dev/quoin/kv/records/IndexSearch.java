package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.records.IndexList.State;
import dev.quoin.kv.records.ScanWindow.Position;
import dev.quoin.kv.records.Selection.Hit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first rows in a window of an index: it scans entries, and then reads their rows. A row
 * may change between the two, so each takes the position of its current value. An instance serves
 * one call.
 *
 * <p>One page of a scan shows every row at one of its positions, whereas a row can move from a
 * later page into an earlier one. If the entries yield too few rows, the search therefore repeats
 * its scan with a higher limit. It continues behind a page only if that is full.
 *
 * <p>Rows with a {@linkplain Indexer note} may lack entries. Looking for notes would cost every
 * lookup a third request, so the list of indexes is read with the rows instead. If it said {@code
 * READY} before the scan and still has the same version, there was no note in between. Otherwise
 * the search reads the noted rows <em>first</em>: a row that loses its note before that has its
 * entries in time for the scan.
 */
final class IndexSearch<V> {
  static final int MAX_NOTES = 10_000;

  /** A table of up to this size is read whole while its index is being built. */
  static final int MAX_UNINDEXED_ROWS = 1_000;

  /** After this many changes of the list, the search reads notes, and so need not start again. */
  private static final int MAX_RESTARTS = 2;

  /** The factor by which a repeated scan raises its limit. */
  private static final int GROWTH = 3;

  private final Indexer<V> indexer;
  private final TableLayout<?, V> layout;
  private final IndexId index;
  private final RecordReads reads;
  private final ScanWindow window;
  private final long count;
  private final long maxBytes;
  private final NavigableMap<Position, Hit<V>> found;
  private long bytes;

  /** The rows in {@link #found}, and the others that the current page of entries has named. */
  private final Set<Bytes> seen = new HashSet<>();

  /** The first position that was left out because of {@link #maxBytes}. */
  private @Nullable Position cut;

  IndexSearch(IndexFinder<V> finder, ScanWindow window, long count, long maxBytes) {
    this.indexer = finder.indexer();
    this.layout = indexer.layout;
    this.index = indexer.index.id;
    this.reads = finder.reads();
    this.window = window;
    this.count = count;
    this.maxBytes = maxBytes;
    this.found = new TreeMap<>(window.order());
  }

  /** Returns whether a lookup need not wait, if it reads up to {@code maxNotes} noted rows. */
  static boolean isAvailable(Indexer<?> indexer, int maxNotes) {
    TableLayout<?, ?> layout = indexer.layout;
    RecordReads reads = layout.context.reads();
    return switch (layout.read(reads).state(indexer.index.id)) {
      case BUILDING -> reads.idsUnder(layout.rows, layout.rows, MAX_UNINDEXED_ROWS).isPresent();
      case NOTED -> reads.idsUnder(indexer.notes, indexer.notes, maxNotes).isPresent();
      case READY, DROPPED -> true;
    };
  }

  Selection.Found<V> run() {
    IndexList list = layout.lastSeen();
    if (list.entry() == null || list.state(index) != State.READY) {
      list = layout.startMaintenance(layout.read(reads));
    }
    for (int restarts = 0; !search(list, restarts >= MAX_RESTARTS); restarts++) {
      found.clear();
      seen.clear();
      bytes = 0;
      cut = null;
      list = layout.startMaintenance(layout.read(reads));
    }
    return new Selection.Found<>(List.copyOf(found.values()), cut != null || found.size() == count);
  }

  /** Returns false if the list of indexes has changed in a way that may have hidden a row. */
  private boolean search(IndexList list, boolean alwaysReadsNotes) {
    State state = list.state(index);
    if (list.isNewTable()) {
      return true;
    } else if (state == State.DROPPED) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          indexer
              + " was dropped, or its table is being dropped; to build a dropped index again, raise its version");
    } else if (state == State.BUILDING) {
      readRowsListedUnder(layout.rows, MAX_UNINDEXED_ROWS, "is still being built");
      return true;
    } else if (state == State.NOTED || alwaysReadsNotes) {
      readRowsListedUnder(
          indexer.notes,
          MAX_NOTES,
          "is behind by more than " + MAX_NOTES + " rows, or cannot index them");
      return scanEntries(now -> layout.accept(now).state(index) != State.DROPPED);
    }
    return scanEntries(now -> Objects.equals(now, list.entry()));
  }

  private void readRowsListedUnder(Bytes prefix, int max, String otherwise) {
    List<Bytes> ids =
        reads
            .idsUnder(prefix, prefix, max)
            .orElseThrow(() ->
                KvException.notApplied(
                    ErrorCode.UNAVAILABLE,
                    "%s %s; Table.awaitIndexes waits for it, and reports any obstacle"
                        .formatted(indexer, otherwise)));
    reads.forEachValue(
        ids,
        layout::rowKey,
        (id, value) -> {
          if (addIfMatching(layout.stored(id, value))) {
            seen.add(id);
          }
        });
  }

  private boolean scanEntries(Predicate<@Nullable Entry> isListValid) {
    Scan scan = window.scan(count);
    while (true) {
      Page page = scan.range().isEmpty() ? new Page(List.of(), null) : reads.scanner().apply(scan);
      List<Entry> entries = page.entries();
      if (!readRows(entries, isListValid)) {
        return false;
      } else if (!entries.isEmpty() && endsBy(entries.getLast())) {
        return true;
      }
      Scan next = page.next();
      if (next != null) {
        scan = next;
        seen.clear();
        found.keySet().forEach(position -> seen.add(position.id()));
      } else if (entries.size() < scan.limit()) {
        return true;
      } else {
        scan = scan.limit(GROWTH * scan.limit());
      }
    }
  }

  /** Reads new rows until the result is complete. Returns false if the list is no longer valid. */
  private boolean readRows(List<Entry> entries, Predicate<@Nullable Entry> isListValid) {
    List<Entry> unread = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      if (seen.add(entry.value())) {
        unread.add(entry);
      }
    }
    int done = 0;
    // The first entry after a token is normally that of the previous page's last row.
    int size = RecordReads.BATCH + 1;
    do {
      List<Entry> batch = unread.subList(done, Math.min(unread.size(), done + size));
      List<Bytes> keys = new ArrayList<>(batch.size() + 1);
      keys.add(layout.listKey);
      batch.forEach(entry -> keys.add(layout.rowKey(entry.value())));
      List<@Nullable Entry> listAndRows = reads.getFirst(keys, 2);
      if (!isListValid.test(listAndRows.get(0))) {
        return false;
      }
      for (Entry stored : listAndRows.subList(1, listAndRows.size())) {
        if (stored != null) {
          StoredRow<V> row = layout.stored(stored);
          // An undecodable row fails the lookup that points to it, instead of silently going
          // missing.
          var _ = row.value(index);
          addIfMatching(row);
        }
        if (endsBy(unread.get(done++))) {
          return true;
        }
      }
      size = RecordReads.nextSize(batch.size(), listAndRows.size() - 1, RecordReads.BATCH);
    } while (done < unread.size());
    return true;
  }

  /** Returns whether the result has no room for a row behind an entry. */
  private boolean endsBy(Entry entry) {
    Position end = cut != null ? cut : found.size() == count ? found.lastKey() : null;
    return end != null
        && window.order().compare(new Position(entry.key(), entry.value()), end) >= 0;
  }

  private boolean isCutOff(Position position) {
    return cut != null && window.order().compare(position, cut) >= 0;
  }

  private @Nullable Bytes firstMatch(NavigableSet<Bytes> keys) {
    for (Bytes key : window.isReverse() ? keys.descendingSet() : keys) {
      if (window.range().contains(key)) {
        return key;
      }
    }
    return null;
  }

  /** Returns false if the row does not match, or belongs to another page. */
  private boolean addIfMatching(StoredRow<V> row) {
    Bytes key = firstMatch(indexer.entriesOrNone(row));
    Position position = key == null ? null : new Position(key, row.id);
    if (position == null || !window.isAhead(position) || isCutOff(position)) {
      return false;
    }
    Hit<V> hit = new Hit<>(position, row);
    found.put(position, hit);
    bytes += hit.bytes();
    if (found.size() > count) {
      bytes -= found.pollLastEntry().getValue().bytes();
    }
    while (bytes > maxBytes && found.size() > 1) {
      cut = found.lastKey();
      bytes -= found.pollLastEntry().getValue().bytes();
    }
    return true;
  }
}
