package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.records.IndexList.State;
import dev.quoin.kv.spi.internal.EscapedWrites;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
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
 * @param <K> the type of keys
 * @param <V> the type of rows
 */
public class TableWriter<K, V> extends TableReader<K, V> {
  private final @Nullable Transaction tx;

  TableWriter(TableLayout<K, V> schema, @Nullable Transaction tx) {
    super(schema, tx == null ? schema.storage.source() : schema.storage.source(tx));
    this.tx = tx;
  }

  /**
   * Adds a row.
   *
   * @throws DuplicateException if a row with this key exists
   */
  public void insert(K key, V row) {
    StoredRow<V> after = schema.encode(schema.id(key), row);
    var unused =
        write(
            after.id,
            draft -> {
              Entry list = schema.lastSeen().entry();
              if (list != null) {
                draft.expect(schema.listKey, list);
              }
              draft.expect(schema.rowKey(after.id), null);
              forEachUniqueEntry(after, entry -> draft.expect(entry, null));
              StoredRow<V> before = read(draft, after.id);
              if (before.bytes != null) {
                throw new DuplicateException(
                    null,
                    schema.describe(null, after.id)
                        + ": the row exists; use put or update to replace it");
              }
              replace(draft, before, after);
              return true;
            });
  }

  /** Adds a row, or replaces the whole row with this key, even if that cannot be decoded. */
  public void put(K key, V row) {
    StoredRow<V> after = schema.encode(schema.id(key), row);
    checkOverwrite(after.id);
    var unused =
        write(
            after.id,
            draft -> {
              forEachUniqueEntry(after, draft::prefetch);
              replace(draft, read(draft, after.id), after);
              return true;
            });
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
    Bytes id = schema.id(key);
    return write(
        id,
        draft -> {
          StoredRow<V> before = read(draft, id);
          if (before.bytes == null) {
            return Optional.empty();
          }
          AtomicReference<V> row = new AtomicReference<>();
          replace(
              draft,
              before,
              before.rewrite(
                  old -> {
                    V changed = function.apply(old);
                    row.set(changed);
                    return changed;
                  }));
          return Optional.of(requireNonNull(row.get()));
        });
  }

  /** Deletes a row, even if it cannot be decoded, and returns whether it existed. */
  public boolean delete(K key) {
    Bytes id = schema.id(key);
    checkOverwrite(id);
    return write(
        id,
        draft -> {
          StoredRow<V> before = read(draft, id);
          if (before.bytes != null) {
            replace(draft, before, schema.stored(id, null));
          }
          return before.bytes != null;
        });
  }

  /** Warns if the transaction's function has read this row only outside the transaction. */
  private void checkOverwrite(Bytes id) {
    if (tx instanceof EscapedWrites.Checker checker) {
      checker.checkOverwrite(schema.storage.keyspace().name(), schema.rowKey(id));
    }
  }

  private <T> T write(Bytes id, Function<Draft, T> change) {
    return schema.storage.write(tx, () -> schema.describe(null, id), change);
  }

  private void forEachUniqueEntry(StoredRow<V> row, Consumer<Bytes> action) {
    schema.indexers.values().forEach(indexer -> indexer.forEachUniqueEntry(row, action));
  }

  /** Reads a row, and in the same request what {@link #replace} will probably need. */
  private StoredRow<V> read(Draft draft, Bytes id) {
    draft.prefetch(schema.listKey);
    IndexList list = schema.lastSeen();
    for (IndexId index : list.items().keySet()) {
      if (list.needsWork(index)) {
        draft.prefetch(schema.notes(index).concat(id));
      }
    }
    return schema.stored(id, draft.get(schema.rowKey(id)));
  }

  private void replace(Draft draft, StoredRow<V> before, StoredRow<V> after) {
    IndexList stored = schema.observe(draft.stored(schema.listKey));
    IndexList list = stored;
    for (Indexer<V> indexer : schema.indexers.values()) {
      list = list.including(indexer.index);
      State state = list.state(indexer.index.id);
      if (state == State.READY) {
        indexer.update(draft, before, after);
      } else if (state != State.DROPPED) {
        var unused =
            indexer.rewrite(
                draft,
                before,
                after,
                key -> state == State.NOTED ? notedRowsWith(indexer, key) : List.of());
      }
    }
    for (IndexId index : stored.items().keySet()) {
      if (!schema.indexers.containsKey(index) && stored.state(index) != State.DROPPED) {
        Indexer.note(draft, schema.notes(index).concat(after.id), before, after);
        list = stored.state(index) == State.READY ? list.with(index, State.NOTED) : list;
      }
    }
    if (stored.entry() == null || !list.equals(stored)) {
      draft.put(schema.listKey, list.encode());
    }
    if (after.bytes == null) {
      draft.delete(schema.rowKey(after.id));
    } else {
      draft.put(schema.rowKey(after.id), after.bytes);
    }
  }

  private List<Bytes> notedRowsWith(Indexer<V> indexer, Bytes entry) {
    return MaintenanceLoop.add(indexer).sweeps.read(tx).candidates(entry);
  }
}
