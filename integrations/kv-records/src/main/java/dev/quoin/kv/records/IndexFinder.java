package dev.quoin.kv.records;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.records.IndexList.State;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * Finds rows by an index.
 *
 * @param isOneValue whether the ranges have a single value, which no row has twice
 */
record IndexFinder<V>(Indexer<V> indexer, RecordReads reads, boolean isOneValue)
    implements Selection.Finder<V> {
  IndexFinder(Indexer<V> indexer, RecordReads reads) {
    this(indexer, reads, false);
  }

  @Override
  public IndexFinder<V> forOneValue() {
    return new IndexFinder<>(indexer, reads, true);
  }

  @Override
  public boolean canRowsMove() {
    return !isOneValue;
  }

  @Override
  public Selection.Found<V> find(ScanWindow window, long count, long maxBytes) {
    return new IndexSearch<>(this, window, count, maxBytes).run();
  }

  /** As for an {@link IndexSearch}, a list that stays ready proves that no row had a note. */
  @Override
  public OptionalLong count(KeyRange range) {
    if (indexer.index.isMulti && !isOneValue) {
      return OptionalLong.empty();
    }
    TableLayout<?, V> layout = indexer.layout;
    OptionalLong count = countWhileReady(layout.lastSeen(), range);
    if (count.isPresent()) {
      return count;
    }
    IndexList list = layout.startMaintenance(layout.read(reads));
    return list.isNewTable() ? OptionalLong.of(0) : countWhileReady(list, range);
  }

  private OptionalLong countWhileReady(IndexList list, KeyRange range) {
    if (list.state(indexer.index.id) != State.READY) {
      return OptionalLong.empty();
    }
    long count = reads.count(range);
    return Objects.equals(reads.get(indexer.layout.listKey), list.entry())
        ? OptionalLong.of(count)
        : OptionalLong.empty();
  }

  @Override
  public boolean matches(StoredRow<V> row, KeyRange range) {
    return indexer.entriesOrNone(row).stream().anyMatch(range::contains);
  }
}
