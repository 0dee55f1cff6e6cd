package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The reads of a {@link Table}, made directly, in a transaction or in a snapshot. Thread-safe.
 * Reading a row that cannot be decoded fails with {@link ErrorCode#INVALID_ARGUMENT}.
 *
 * @param <K> the type of keys
 * @param <V> the type of rows
 */
public class TableReader<K, V> {
  final TableLayout<K, V> layout;
  private final RecordReads reads;

  TableReader(TableLayout<K, V> layout, RecordReads reads) {
    this.layout = layout;
    this.reads = reads;
  }

  /** Returns the row with a key, or empty if there is none. */
  public Optional<V> get(K key) {
    Bytes rowKey = layout.rowKey(layout.id(key));
    prepareGet(rowKey);
    return Optional.ofNullable(reads.get(rowKey)).map(entry -> layout.stored(entry).value(null));
  }

  /** Lets a transaction fetch what a later write of the row would need. */
  void prepareGet(Bytes rowKey) {}

  /**
   * Returns the rows that exist for the given keys, in the iteration order of the keys. The map has
   * the caller's keys, so two that name one row, such as 19.9 and 19.90, both occur.
   */
  public Map<K, V> getAll(Collection<? extends K> keys) {
    Map<K, Bytes> rowKeys = new LinkedHashMap<>();
    keys.forEach(key -> rowKeys.put(key, layout.rowKey(layout.id(key))));
    Map<Bytes, Entry> found = reads.getAll(List.copyOf(rowKeys.values()));
    Map<K, V> rows = new LinkedHashMap<>();
    rowKeys.forEach((key, rowKey) -> {
      Entry entry = found.get(rowKey);
      if (entry != null) {
        rows.put(key, layout.stored(entry).value(null));
      }
    });
    return rows;
  }

  /**
   * Returns a lookup of rows by their values in an index.
   *
   * @throws IllegalArgumentException if the table was not declared with this index
   */
  public <I> Lookup<I, K, V> by(Index<V, I> index) {
    Indexer<V> indexer = layout.indexers.get(index.id);
    if (indexer == null || !indexer.index.type.equals(index.type)) {
      throw new IllegalArgumentException(
          "%s does not declare %s; pass it to RecordStore.table".formatted(layout, index));
    }
    return Lookup.of(
        this, indexer.entries, index.type, index.codec, new IndexFinder<>(indexer, reads));
  }

  /** Returns a lookup of rows by their keys, for pages, prefixes and ranges. */
  public Lookup<K, K, V> byKey() {
    return Lookup.of(
        this, layout.rows, layout.keyType, layout.keys, new KeyFinder<>(layout, reads));
  }

  /** Returns all rows in key order; see {@link Selection#stream}. */
  public Stream<Row<K, V>> stream() {
    return byKey().all().stream();
  }

  /** Returns the number of rows, without reading them. */
  public long count() {
    return byKey().all().count();
  }

  /** Returns the writes of {@link Selection#deleteAll}. */
  BulkWrite<V> deletion(Predicate<StoredRow<V>> stillMatches) {
    throw KvException.notApplied(
        ErrorCode.UNSUPPORTED,
        layout + ": a snapshot cannot delete rows; select them on the table or in a transaction");
  }

  @Override
  public String toString() {
    return layout.toString();
  }
}
