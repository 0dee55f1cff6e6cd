package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.transaction.EscapedWrites;
import dev.quoin.kv.records.IndexList.State;
import dev.quoin.kv.spi.internal.HeapShare;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the entries of rows from which this process cannot compute them. Each entry holds its
 * row's key, so this scans the whole index. An instance serves one call or pass. Not thread-safe.
 *
 * <p>A row gets another entry only together with a change of the row or of its note, or when the
 * build passes it. Those three make its {@link Stamp}. It is read before the scan, and the draft is
 * conditional on it, so the scan need not be validated and its result serves later drafts too.
 *
 * <p>One scan for each batch would make a bulk call quadratic. So after a few scans, the search
 * looks for all such rows of the table, and finds their entries in one more.
 */
final class EntrySearch {
  /** A call that needs no more scans than this never reads the other rows of its table. */
  private static final int PLAIN_SCANS = 3;

  /** A remembered row takes about 300 bytes, so these take less than a sixth of the heap. */
  private static final long MAX_SURVEYED_ROWS = HeapShare.WHOLE.heapBytes() / 2_048;

  private record Stamp(@Nullable Version row, @Nullable Version note, boolean isPassed) {}

  private record Found(Stamp stamp, List<Bytes> entries) {}

  private final TableLayout<?, ?> layout;
  private final Map<IndexId, OfIndex> byIndex = new HashMap<>();

  EntrySearch(TableLayout<?, ?> layout) {
    this.layout = layout;
  }

  /** Deletes the stored entries of rows that the draft has changed, except those that it writes. */
  void deleteEntries(Draft draft, IndexId index, Set<Bytes> ids) {
    if (ids.isEmpty()) {
      return;
    }
    List<Bytes> keys = byIndex.computeIfAbsent(index, OfIndex::new).find(draft, ids);
    keys.forEach(draft::prefetch);
    for (Bytes key : keys) {
      // Another row may take over the stale entry of a unique value.
      Bytes owner = draft.writes(key) ? null : draft.get(key);
      if (owner != null && ids.contains(owner)) {
        draft.delete(key);
      }
    }
  }

  private final class OfIndex {
    private final IndexId index;
    private final Bytes notes;
    private final RecordReads reads = layout.context.reads();
    private final Map<Bytes, Found> known = new HashMap<>();
    private int scans;

    OfIndex(IndexId index) {
      this.index = index;
      this.notes = layout.notes(index);
    }

    List<Bytes> find(Draft draft, Set<Bytes> ids) {
      ids.forEach(id -> draft.prefetch(notes.concat(id)));
      Predicate<Bytes> isPassed = passedRows(draft);
      Map<Bytes, Found> wanted = new HashMap<>();
      ids.forEach(id -> wanted.put(id, unscanned(id, draft::stored, isPassed)));
      if (!ids.stream().allMatch(id -> isKnown(id, Objects.requireNonNull(wanted.get(id))))) {
        if (++scans % (PLAIN_SCANS + 1) == 0) {
          known.clear();
          survey(wanted, isPassed);
        }
        scan(wanted);
        known.putAll(wanted);
      }
      return ids.stream()
          .flatMap(id -> Objects.requireNonNull(known.get(id)).entries.stream())
          .toList();
    }

    private boolean isKnown(Bytes id, Found now) {
      Found earlier = known.get(id);
      return earlier != null && earlier.stamp.equals(now.stamp);
    }

    private Predicate<Bytes> passedRows(Draft draft) {
      if (layout.accept(draft.stored(layout.listKey)).state(index) != State.BUILDING) {
        return id -> true;
      }
      Entry next = draft.stored(layout.progressKey(index));
      return id -> next != null && layout.rowKey(id).compareTo(next.value()) < 0;
    }

    private Found unscanned(
        Bytes id, Function<Bytes, @Nullable Entry> stored, Predicate<Bytes> isPassed) {
      Entry row = stored.apply(layout.rowKey(id));
      Entry note = stored.apply(notes.concat(id));
      return new Found(
          new Stamp(
              row == null ? null : row.version(),
              note == null ? null : note.version(),
              isPassed.test(id)),
          new ArrayList<>(1));
    }

    /** Adds the other rows whose value or note gives no entries here. */
    private void survey(Map<Bytes, Found> wanted, Predicate<Bytes> isPassed) {
      Indexer<?> indexer = layout.indexers.get(index);
      if (indexer == null) {
        return;
      }
      for (Bytes prefix : List.of(layout.rows, notes)) {
        reads.forEachBatch(
            Scan.range(Keys.under(prefix)),
            batch -> {
              if (wanted.size() < MAX_SURVEYED_ROWS) {
                add(uncomputable(indexer, prefix, batch), wanted, isPassed);
              }
            });
      }
    }

    private List<Bytes> uncomputable(Indexer<?> indexer, Bytes prefix, List<Entry> batch) {
      List<Bytes> ids = new ArrayList<>();
      for (Entry entry : batch) {
        Bytes id = Keys.withoutPrefix(prefix, entry.key());
        if (!indexer.canCompute(id, entry.value())) {
          ids.add(copy(id));
        }
      }
      return ids;
    }

    private void add(List<Bytes> ids, Map<Bytes, Found> wanted, Predicate<Bytes> isPassed) {
      List<Bytes> keys = new ArrayList<>();
      ids.forEach(id -> keys.addAll(List.of(layout.rowKey(id), notes.concat(id))));
      Map<Bytes, Entry> stored = EscapedWrites.unrecorded(() -> reads.getAll(keys));
      ids.forEach(id -> wanted.putIfAbsent(id, unscanned(id, stored::get, isPassed)));
    }

    private void scan(Map<Bytes, Found> wanted) {
      reads.forEachBatch(
          Scan.range(Keys.under(layout.entries(index))),
          batch -> {
            for (Entry entry : batch) {
              Found found = wanted.get(entry.value());
              if (found != null) {
                found.entries.add(copy(entry.key()));
              }
            }
          });
    }
  }

  /** A key may be a view of a whole response. */
  private static Bytes copy(Bytes key) {
    return Bytes.copyOf(key.asByteBuffer());
  }
}
