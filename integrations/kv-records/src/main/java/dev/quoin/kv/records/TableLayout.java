package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.text.Escapes;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A table as this process declares it, and the keys under which it is stored. Thread-safe.
 *
 * <pre>
 * ("orders", key)                       the row, as its codec encodes it
 * ("orders#indexes")                    the {@link IndexList}
 * ("orders/customer", 1, value, key)    an entry of version 1 of an index; holds the row's key
 * ("orders/reference", 1, value)        an entry of a unique index; holds the row's key
 * ("orders/customer#notes", 1, key)     a note; see {@link Indexer}
 * ("orders/customer#build", 1)          the key at which the build continues
 * ("orders/reference#fence", 1)         empty; see {@link UniqueCheck}
 * ("orders/#load")                      exists while a load fills the table; see {@link TableKeys}
 * </pre>
 *
 * <p>In a unique index, a value with a null component has the longer form of an entry.
 *
 * <p>In this package, a row's {@code id} is its encoded key without the prefix of the table.
 */
final class TableLayout<K, V> {
  static final String LIST_SUFFIX = "#indexes";
  static final String NOTES_SUFFIX = "#notes";

  private static final Logger LOG = System.getLogger(Table.class.getName());

  /** The version with which a transaction sees its own writes. */
  private static final Version UNCOMMITTED = new Version(0, 0);

  /**
   * What a note's key adds to its row's at most. Any row must be able to get one for a later index.
   */
  private static final int NOTE_RESERVE_BYTES = 80;

  final StoreContext context;
  final Class<K> keyType;
  final TupleCodec<K> keys;
  final Bytes rows;
  final Bytes listKey;
  final Map<IndexId, Indexer<V>> indexers = new LinkedHashMap<>();
  private final String name;
  private final Codec<V> codec;

  /** Null until this object has needed the list. */
  private volatile @Nullable IndexList lastSeen;

  TableLayout(
      StoreContext context,
      String name,
      Class<K> keyType,
      Codec<V> codec,
      List<Index<V, ?>> indexes) {
    this.context = context;
    this.name = Keys.checkName("table", name);
    this.keyType = keyType;
    this.keys = Keys.codec("the key of table " + name, keyType);
    this.codec = requireNonNull(codec, "codec");
    this.rows = context.key(name);
    this.listKey = context.key(name + LIST_SUFFIX);
    for (Index<V, ?> index : indexes) {
      if (indexers.put(index.id, new Indexer<>(this, index)) != null) {
        throw new IllegalArgumentException(
            "%s declares %s twice; give each index its own name".formatted(this, index));
      }
    }
  }

  Bytes entries(IndexId index) {
    return indexKey(index, "");
  }

  Bytes notes(IndexId index) {
    return indexKey(index, NOTES_SUFFIX);
  }

  /** Returns the range of the entries, notes, progress and fences of all indexes. */
  KeyRange indexKeys() {
    Bytes slash = context.key(name + "/");
    // The last byte of an encoded string marks its end.
    return KeyRange.prefix(slash.slice(0, slash.length() - 1));
  }

  Bytes progressKey(IndexId index) {
    return indexKey(index, "#build");
  }

  Bytes fenceKey(IndexId index) {
    return indexKey(index, "#fence");
  }

  /** Returns whether a listed index needs notes from this process, which cannot compute it. */
  boolean isUndeclared(IndexId index, IndexList list) {
    return !indexers.containsKey(index) && list.state(index) != IndexList.State.DROPPED;
  }

  private Bytes indexKey(IndexId index, String suffix) {
    return context
        .key(name + "/" + index.name() + suffix)
        .concat(Keys.NUMBER.encode((long) index.version()));
  }

  Bytes id(K key) {
    Bytes id = keys.encode(requireNonNull(key, "key"));
    int max = Keys.MAX_BYTES - NOTE_RESERVE_BYTES - rows.length();
    if (id.length() > max) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "%s: the key has %s bytes (expected: <= %s)"
              .formatted(describe(null, id), id.length(), max));
    }
    return id;
  }

  Bytes rowKey(Bytes id) {
    return rows.concat(id);
  }

  /** Encodes a row for writing. */
  StoredRow<V> encode(Bytes id, V row) {
    return stored(id, codec.encode(requireNonNull(row, "row")));
  }

  StoredRow<V> stored(Bytes id, @Nullable Bytes value) {
    return new StoredRow<>(this, codec, id, value);
  }

  StoredRow<V> stored(Entry row) {
    return stored(Keys.withoutPrefix(rows, row.key()), row.value());
  }

  Row<K, V> decode(StoredRow<V> row) {
    V value = row.value(null);
    try {
      return new Row<>(keys.decode(row.id), value);
    } catch (RuntimeException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s: the key is not a %s; declare the key type with which the row was written"
              .formatted(describe(null, row.id), keyType.getSimpleName()),
          e);
    }
  }

  /** Returns a guess: whatever relies on it also checks that the stored list is still the same. */
  IndexList lastSeen() {
    IndexList list = lastSeen;
    if (list == null) {
      list = parseUndeclared(context.shared().lists.get(context.keyspace().name(), listKey));
      // A guess must not fail a call. The stored list decides.
      list = contradiction(list) == null ? list : IndexList.ABSENT;
      lastSeen = list;
      warnOfLostConstraints(list);
    }
    return list;
  }

  /** Makes the next call read the list, after a change of it. */
  void forgetList() {
    remember(IndexList.ABSENT);
  }

  private void remember(IndexList list) {
    lastSeen = list;
    context.shared().lists.set(context.keyspace().name(), listKey, list.entry());
  }

  /** Parses the list of indexes without regard to the declared ones. */
  IndexList parseUndeclared(@Nullable Entry entry) {
    return entry == null ? IndexList.ABSENT : IndexList.parse(toString(), entry);
  }

  /** Parses the list of indexes, checks it against the declared ones, and remembers it. */
  IndexList accept(@Nullable Entry entry) {
    IndexList list = lastSeen();
    if (Objects.equals(entry, list.entry())) {
      return list;
    }
    list = parseUndeclared(entry);
    String contradiction = contradiction(list);
    if (contradiction != null) {
      throw KvException.notApplied(ErrorCode.INVALID_ARGUMENT, contradiction);
    }
    if (entry == null || !entry.version().equals(UNCOMMITTED)) {
      remember(list);
    }
    warnOfLostConstraints(list);
    return list;
  }

  /** Describes a declared index whose uniqueness differs from the stored one, if there is any. */
  private @Nullable String contradiction(IndexList list) {
    for (Indexer<V> declared : indexers.values()) {
      IndexList.Item item = list.items().get(declared.index.id);
      if (item != null && declared.index.isUnique != item.isUnique()) {
        return "%s: %s is stored as %s; to change that, raise its version"
            .formatted(this, declared.index.id, item.isUnique() ? "unique" : "not unique");
      }
    }
    return null;
  }

  /** Reads and {@linkplain #accept accepts} the list. If there is none, this looks for a row. */
  IndexList read(RecordReads reads) {
    IndexList list = accept(reads.get(listKey));
    if (list.entry() != null) {
      return list;
    }
    // The row may be that of a concurrent first write, which has stored a list too.
    return mayLackEntries(reads) ? accept(reads.get(listKey)) : IndexList.OF_NEW_TABLE;
  }

  /** Like {@link #read(RecordReads)}, for a draft that is then conditional on the list. */
  IndexList read(Draft draft) {
    IndexList list = accept(draft.stored(listKey));
    return list.entry() != null || mayLackEntries(draft.reads()) ? list : IndexList.OF_NEW_TABLE;
  }

  private boolean mayLackEntries(RecordReads reads) {
    return !indexers.isEmpty() && reads.firstKey(Keys.under(rows)) != null;
  }

  private void warnOfLostConstraints(IndexList list) {
    for (Indexer<V> indexer : indexers.values()) {
      Optional<String> lost = lostConstraint(indexer, list);
      if (lost.isPresent() && isFirstReportOf(indexer.index.id)) {
        LOG.log(Level.WARNING, lost.get());
      }
    }
  }

  /** Returns true once for an index as a declared one, and once as an undeclared one. */
  boolean isFirstReportOf(IndexId index) {
    String declared = indexers.containsKey(index) ? "declared " : "";
    return context
        .shared()
        .reportedIndexes
        .add(declared + context.keyspace().name() + "/" + name + "/" + index);
  }

  /** Describes a unique index that was dropped, unless another declared version replaces it. */
  Optional<String> lostConstraint(Indexer<V> indexer, IndexList list) {
    Index<V, ?> index = indexer.index;
    boolean isLost =
        index.isUnique
            && list.state(index.id) == IndexList.State.DROPPED
            && indexers.values().stream()
                .map(each -> each.index)
                .filter(other -> other.isUnique && other.name().equals(index.name()))
                .allMatch(other -> list.state(other.id) == IndexList.State.DROPPED);
    return isLost
        ? Optional.of(
            indexer
                + " is declared unique but was dropped, so it rejects no duplicates. If its table is being dropped, finish that drop. Otherwise raise its version to build it again, or remove the declaration")
        : Optional.empty();
  }

  /** Starts the background work that the declared indexes need, and returns the list. */
  IndexList startMaintenance(IndexList list) {
    for (Indexer<V> indexer : indexers.values()) {
      if (list.needsWork(indexer.index.id)) {
        MaintenanceLoop.add(indexer);
      }
    }
    return list;
  }

  /** Returns the beginning of a message about a row. */
  String describe(@Nullable IndexId index, Bytes id) {
    return this + (index == null ? "" : ", " + index) + ", key " + keyText(id);
  }

  String keyText(Bytes id) {
    try {
      return Escapes.of(String.valueOf(keys.decode(id)));
    } catch (RuntimeException ofAnotherType) {
      return id.toString();
    }
  }

  @Override
  public String toString() {
    return "table " + name + " of " + Escapes.of(context.name());
  }
}
