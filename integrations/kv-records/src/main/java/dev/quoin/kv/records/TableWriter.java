package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.internal.transaction.EscapedWrites;
import dev.quoin.kv.internal.transaction.Prefetcher;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The reads and writes of a {@link Table}, made directly or in a transaction. Thread-safe.
 *
 * <p>A write changes a row and its index entries atomically. It fails with a {@link
 * DuplicateException} if another row has one of its unique values, with {@link ErrorCode#TOO_LARGE}
 * if a key or an index entry is too long, and with {@link ErrorCode#INVALID_ARGUMENT} if an index
 * function throws. It has then written nothing, so a transaction may catch the failure and
 * continue.
 *
 * <p>To replace or delete a row that it cannot decode, a write scans each index for the row's
 * entries. A call for many rows shares those scans, and so is much faster than a loop.
 *
 * @param <K> the type of keys
 * @param <V> the type of rows
 */
public class TableWriter<K, V> extends TableReader<K, V> {
  private final @Nullable Transaction tx;

  TableWriter(TableLayout<K, V> layout, @Nullable Transaction tx) {
    super(layout, tx == null ? layout.context.reads() : layout.context.reads(tx));
    this.tx = tx;
  }

  /**
   * A write needs the list of indexes. A process that only reads the table may have no grant for
   * that list, and an embedded store would save no request.
   */
  @Override
  void prepareGet(Bytes rowKey) {
    String keyspace = layout.context.keyspace().name();
    if (tx instanceof Prefetcher prefetcher
        && !layout.context.isEmbedded()
        && layout.context.shared().lists.tryPrefetch(keyspace, layout.listKey)) {
      prefetcher.readWith(keyspace, rowKey, layout.listKey);
    }
  }

  /**
   * Adds a row.
   *
   * @throws DuplicateException if a row with this key exists
   */
  public void insert(K key, V row) {
    StoredRow<V> after = layout.encode(layout.id(key), row);
    var _ = write(after.id, change -> change.insert(List.of(after)));
  }

  /** Calls {@link #insertAll(Iterable)} with the entries of a map, in its iteration order. */
  public long insertAll(Map<? extends K, ? extends V> rows) {
    return writeAll(encode(rows), RowChanges::insert);
  }

  /**
   * Adds rows as {@link #insert} would one after the other, and returns their number.
   *
   * <p>In a transaction, it adds all or none. Otherwise it takes any number of rows, and writes
   * them in atomic batches. If a batch fails, the earlier ones stay: the outcome is then {@link
   * dev.quoin.kv.Outcome#PARTIAL} or {@code IN_DOUBT}, and the message names the row and says how
   * many were stored. An exception other than a {@link KvException}, such as one of the {@code
   * Iterable}, gets that number as a suppressed one.
   *
   * <p>Rows that fit in one batch are written all or none, so concurrent writes to them can cause
   * {@link ErrorCode#CONFLICT}. A call with more rows makes its batches smaller instead. The
   * exception is a batch that the store rejects as too large, as when a row exceeds the keyspace's
   * value limit. That is written in parts, so the rows before such a row stay.
   *
   * <p>A batch with too many index entries for one request is written in parts too. If a call with
   * a single batch keeps failing with {@code CONFLICT}, pass fewer rows.
   *
   * @throws DuplicateException if a key or a unique value is taken, also by an earlier row of this
   *     call
   */
  public long insertAll(Iterable<Row<K, V>> rows) {
    return writeAll(encode(rows), RowChanges::insert);
  }

  /** Adds a row, or replaces the whole row with this key, even if that cannot be decoded. */
  public void put(K key, V row) {
    StoredRow<V> after = layout.encode(layout.id(key), row);
    checkOverwrite(after.id);
    var _ = write(after.id, change -> change.put(List.of(after)));
  }

  /** Calls {@link #putAll(Iterable)} with the entries of a map, in its iteration order. */
  public long putAll(Map<? extends K, ? extends V> rows) {
    return writeAll(encode(rows).peek(row -> checkOverwrite(row.id)), RowChanges::put);
  }

  /** Like {@link #insertAll(Iterable)}, but as {@link #put} would, so it can be repeated. */
  public long putAll(Iterable<Row<K, V>> rows) {
    return writeAll(encode(rows).peek(row -> checkOverwrite(row.id)), RowChanges::put);
  }

  /**
   * Atomically replaces a row with the result of a function. The function runs again after a
   * concurrent write, so it must have no side effects. It must not return null.
   *
   * <p>Stored fields that this release does not know are kept if the codec {@linkplain
   * dev.quoin.kv.Codec#rewrite supports that}, as {@code JsonCodec} does.
   *
   * @return the new row, or empty if there is no row with this key
   */
  public Optional<V> update(K key, UnaryOperator<V> function) {
    Bytes id = layout.id(key);
    return write(
        id,
        change -> {
          StoredRow<V> before = change.needing(id).read(id);
          if (before.bytes == null) {
            return Optional.empty();
          }
          AtomicReference<V> row = new AtomicReference<>();
          change.replace(
              before,
              before.rewrite(old -> {
                V changed = function.apply(old);
                row.set(changed);
                return changed;
              }));
          return Optional.of(requireNonNull(row.get()));
        });
  }

  /**
   * Deletes a row, even if it cannot be decoded, and returns whether it existed.
   *
   * <p>This works on a full store. For each stored index that this table does not declare, the row
   * leaves a note, which is as large as the row. If the store has no room for the notes, the call
   * scans each undeclared index for the row's entries instead; {@link Selection#deleteAll} does so
   * once for each batch. In the caller's own transaction it cannot, and the commit fails with
   * {@code NO_SPACE}.
   */
  public boolean delete(K key) {
    Bytes id = layout.id(key);
    checkOverwrite(id);
    return write(
            id, change -> change.needing(id).delete(List.of(layout.stored(id, null)), row -> true))
        > 0;
  }

  /** Warns if the transaction's function has read this row only outside the transaction. */
  private void checkOverwrite(Bytes id) {
    if (tx instanceof EscapedWrites.Checker checker) {
      checker.checkOverwrite(layout.context.keyspace().name(), layout.rowKey(id));
    }
  }

  private <T> T write(Bytes id, Function<RowChanges<V>, T> change) {
    return new RowWrite<>(layout, tx).run(id, change);
  }

  private Stream<StoredRow<V>> encode(Map<? extends K, ? extends V> rows) {
    return rows.entrySet().stream().map(row -> encode(row.getKey(), row.getValue()));
  }

  private Stream<StoredRow<V>> encode(Iterable<Row<K, V>> rows) {
    return StreamSupport.stream(rows.spliterator(), false)
        .map(row -> encode(row.key(), row.value()));
  }

  /** Names the row in a codec's failure, because the caller cannot tell which one it was. */
  private StoredRow<V> encode(K key, V row) {
    Bytes id = layout.id(key);
    try {
      return layout.encode(id, row);
    } catch (RuntimeException e) {
      throw KvException.notApplied(
          e instanceof KvException known ? known.code() : ErrorCode.INVALID_ARGUMENT,
          "%s: the codec cannot encode the row (%s)".formatted(layout.describe(null, id), e),
          e);
    }
  }

  private long writeAll(Stream<StoredRow<V>> rows, BulkWrite.Step<V> step) {
    return new BulkWrite<>(layout, tx, BulkWrite.Kind.STORE, step).run(rows.iterator());
  }

  @Override
  BulkWrite<V> deletion(Predicate<StoredRow<V>> stillMatches) {
    BulkWrite.Step<V> step = (change, rows) -> change.delete(rows, stillMatches);
    return new BulkWrite<>(layout, tx, BulkWrite.Kind.DELETE, step);
  }
}
