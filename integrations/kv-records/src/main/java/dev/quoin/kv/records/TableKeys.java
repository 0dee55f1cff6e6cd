package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.records.IndexList.State;
import dev.quoin.kv.spi.internal.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The keys of one table, and what {@code kv load} does to its list of indexes without having their
 * functions. {@link RecordKeys#tableOf} finds the table of a key.
 *
 * @param name the beginning of all its keys: the record store's tag and the table's name
 */
@Internal
public record TableKeys(Bytes name) {
  public Bytes list() {
    return name.concat(utf8(TableLayout.LIST_SUFFIX + "\0"));
  }

  public KeyRange rows() {
    return Keys.under(name.concat(utf8("\0")));
  }

  /** Returns the key that exists while a load fills the table. A drop deletes it too. */
  public Bytes loadMark() {
    return name.concat(utf8("/#load\0"));
  }

  /** Returns the range of all keys of its indexes. The load's mark sorts before them. */
  public KeyRange indexKeys() {
    return new KeyRange(KeyRange.after(loadMark()), KeyRange.prefix(name.concat(utf8("/"))).to());
  }

  /** Returns whether a list has an index that is not dropped. Accepts an invalid list. */
  public static boolean hasIndex(Bytes list) {
    return IndexList.hasIndex(list);
  }

  /** Returns the range of the entries of each index that a list calls ready. */
  public List<KeyRange> readyEntries(Bytes list) {
    IndexList parsed = parse(list);
    return parsed.items().keySet().stream()
        .filter(index -> parsed.state(index) == State.READY)
        .map(this::entries)
        .toList();
  }

  /** Returns a list in which an index is unbuilt unless it is dropped, or ready and complete. */
  public Bytes unbuiltUnless(Bytes list, Predicate<KeyRange> isComplete, long nowMillis) {
    IndexList stored = parse(list);
    IndexList changed = stored;
    for (IndexId index : stored.items().keySet()) {
      State state = stored.state(index);
      if (state != State.DROPPED && !(state == State.READY && isComplete.test(entries(index)))) {
        changed = changed.with(index, State.BUILDING).attended(index, nowMillis);
      }
    }
    return changed.encode();
  }

  /**
   * Leaves the notes that a process without the indexes leaves when it writes rows.
   *
   * @param list the stored list, which the transaction has read
   * @param before the stored value of each of the rows that has one
   */
  public void note(
      Transaction tx,
      String keyspace,
      Bytes list,
      List<Bytes> rows,
      Map<Bytes, Entry> before,
      long nowMillis) {
    IndexList stored = parse(list);
    IndexList changed = stored;
    for (IndexId index : stored.items().keySet()) {
      if (stored.state(index) == State.DROPPED) {
        continue;
      } else if (stored.state(index) == State.READY) {
        changed = changed.with(index, State.NOTED).attended(index, nowMillis);
      }
      Bytes prefix = indexKey(index, TableLayout.NOTES_SUFFIX);
      List<Bytes> notes = new ArrayList<>();
      rows.forEach(row -> notes.add(prefix.concat(row.slice(name.length() + 1, row.length()))));
      Map<Bytes, Entry> existing = tx.getAll(keyspace, notes);
      for (int i = 0; i < rows.size(); i++) {
        Entry row = before.get(rows.get(i));
        if (!existing.containsKey(notes.get(i))) {
          tx.put(keyspace, notes.get(i), row == null ? Indexer.NO_ROW : row.value());
        }
      }
    }
    if (!Objects.equals(changed, stored)) {
      tx.put(keyspace, list(), changed.encode());
    }
  }

  private IndexList parse(Bytes list) {
    return IndexList.parse(toString(), new Entry(list(), list, new Version(0, 0)));
  }

  private KeyRange entries(IndexId index) {
    return Keys.under(indexKey(index, ""));
  }

  private Bytes indexKey(IndexId index, String suffix) {
    return name.concat(utf8("/" + index.name() + suffix + "\0"))
        .concat(Keys.NUMBER.encode((long) index.version()));
  }

  /** Returns a text such as {@code table orders of shop}. */
  @Override
  public String toString() {
    String text = name.toUtf8();
    int endOfTag = text.indexOf('}');
    return "table "
        + text.substring(endOfTag + 2)
        + " of "
        + Escapes.of(text.substring(1, endOfTag));
  }
}
