package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.records.TableKeys;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The transactions with which a load changes tables. Like every writer of a table, each reads its
 * list of indexes, so it cannot miss an index that a lookup has added meanwhile.
 */
record TableWrites(Kv kv, String keyspace) {
  /** The values of a table's {@linkplain TableKeys#loadMark mark}. */
  private static final Bytes HAS_ROWS = Bytes.utf8("rows");

  private static final Bytes HAS_ENTRIES = Bytes.utf8("entries");

  private static final int KEYS_PER_DELETE = 512;

  /** A row or an index entry of a table. */
  record Write(LoadedTable table, FileRecord record, boolean isRow) {}

  /** A table's stored list and mark. Null means absent. */
  private record Stored(@Nullable Bytes list, @Nullable Bytes mark) {}

  /**
   * Empties the indexes of tables that are about to be loaded, if they have a list but no rows, or
   * the entries of a load that did not finish.
   */
  void prepare(Collection<LoadedTable> tables) {
    Map<LoadedTable, Stored> stored = kv.transact(tx -> read(tx, tables));
    stored.forEach((table, found) -> {
      if (found.list != null || HAS_ENTRIES.equals(found.mark)) {
        var _ = clear(table.keys);
      }
    });
  }

  /**
   * Deletes the keys of a table's indexes, and then its list. Returns false if it has a list and a
   * row. Each step checks that, so that neither a build nor an insert can lose its entries.
   */
  boolean clear(TableKeys table) {
    Scan anyRow = Scan.range(table.rows()).keysOnly().limit(1);
    for (KeyRange rest = table.indexKeys(); ; ) {
      Scan step = Scan.range(rest).keysOnly().limit(KEYS_PER_DELETE);
      List<Bytes> deleted = new ArrayList<>();
      boolean isUnused =
          kv.transact(tx -> {
            deleted.clear();
            boolean hasList = tx.get(keyspace, table.list()).isPresent();
            if (hasList && !tx.scan(keyspace, anyRow).entries().isEmpty()) {
              return false;
            }
            tx.scan(keyspace, step).entries().forEach(entry -> deleted.add(entry.key()));
            deleted.forEach(key -> tx.delete(keyspace, key));
            if (hasList && deleted.isEmpty()) {
              tx.delete(keyspace, table.list());
            }
            return true;
          });
      if (deleted.isEmpty()) {
        return isUnused;
      }
      rest = new KeyRange(KeyRange.after(deleted.getLast()), rest.to());
    }
  }

  /** Writes rows and entries. Throws if a row would change a table that no load is filling. */
  void write(List<Write> writes) {
    transact(
        writes,
        (tx, part) -> {
          Map<LoadedTable, List<Write>> byTable =
              part.stream()
                  .collect(
                      Collectors.groupingBy(Write::table, LinkedHashMap::new, Collectors.toList()));
          read(tx, byTable.keySet())
              .forEach((table, stored) ->
                  write(tx, table, stored, byTable.getOrDefault(table, List.of())));
        });
    writes.forEach(write -> write.table.isWritten = true);
  }

  private void write(Transaction tx, LoadedTable table, Stored stored, List<Write> writes) {
    table.isInUse |= stored.list != null || (table.isWritten && stored.mark == null);
    if (stored.list == null) {
      Bytes mark = writes.stream().allMatch(Write::isRow) ? HAS_ROWS : HAS_ENTRIES;
      if (!mark.equals(stored.mark)) {
        tx.put(keyspace, table.keys.loadMark(), mark);
      }
      writes.forEach(write -> put(tx, write.record));
      return;
    }
    List<FileRecord> rows = writes.stream().filter(Write::isRow).map(Write::record).toList();
    if (TableKeys.hasIndex(stored.list)) {
      Map<Bytes, Entry> before = tx.getAll(keyspace, rows.stream().map(FileRecord::key).toList());
      Set<Bytes> changed =
          rows.stream()
              .filter(row -> !isStored(row, before))
              .map(FileRecord::key)
              .collect(Collectors.toSet());
      if (changed.isEmpty()) {
        return;
      } else if (stored.mark == null) {
        throw new UsageException(
            "%s differs from the file, and a load cannot update its indexes; write the rows with the table's putAll, or empty the table with Table.drop or kv del --prefix, and load the file again"
                .formatted(table.keys));
      }
      table.keys.note(tx, keyspace, stored.list, List.copyOf(changed), before, nowMillis());
      // A row that the file repeats may end as it began.
      rows = rows.stream().filter(row -> changed.contains(row.key())).toList();
    }
    rows.forEach(row -> put(tx, row));
  }

  private static boolean isStored(FileRecord row, Map<Bytes, Entry> stored) {
    Entry entry = stored.get(row.key());
    return entry != null && entry.value().equals(row.value());
  }

  /** Removes the marks, and gives each table that still has no list that of the file. */
  void finish(List<LoadedTable> tables) {
    transact(
        tables,
        (tx, part) ->
            read(tx, part)
                .forEach((table, stored) -> {
                  // Without its mark, the table has been dropped since its rows were written.
                  boolean isWhole = stored.mark != null || table.rows == 0;
                  if (stored.list == null && table.list != null) {
                    tx.put(
                        keyspace,
                        table.keys.list(),
                        table.keys.unbuiltUnless(
                            table.list, index -> isWhole && table.isComplete(index), nowMillis()));
                  }
                  if (stored.mark != null) {
                    tx.delete(keyspace, table.keys.loadMark());
                  }
                }));
  }

  /** Returns false if the user may not read that much. */
  boolean hasNoRecordStore() {
    try {
      Scan any = Scan.range(KeyRange.prefix(Bytes.utf8("{"))).keysOnly().limit(1);
      return kv.keyspace(keyspace).scan(any).entries().isEmpty();
    } catch (KvException e) {
      if (e.code() != ErrorCode.FORBIDDEN) {
        throw e;
      }
      return false;
    }
  }

  boolean hasList(TableKeys table) {
    return kv.keyspace(keyspace).get(table.list()).isPresent();
  }

  private Map<LoadedTable, Stored> read(Transaction tx, Collection<LoadedTable> tables) {
    Map<Bytes, Entry> found =
        tx.getAll(
            keyspace,
            tables.stream().flatMap(it -> Stream.of(it.keys.list(), it.keys.loadMark())).toList());
    Map<LoadedTable, Stored> stored = new LinkedHashMap<>();
    for (LoadedTable table : tables) {
      stored.put(
          table,
          new Stored(
              valueOf(found.get(table.keys.list())), valueOf(found.get(table.keys.loadMark()))));
    }
    return stored;
  }

  private static @Nullable Bytes valueOf(@Nullable Entry entry) {
    return entry == null ? null : entry.value();
  }

  private void put(Transaction tx, FileRecord record) {
    tx.put(keyspace, record.key(), record.value(), record.expiry());
  }

  /** Notes and stored rows can make a transaction much larger than its records. */
  private <T> void transact(List<T> items, BiConsumer<Transaction, List<T>> work) {
    try {
      kv.inTransaction(tx -> work.accept(tx, items));
    } catch (KvException e) {
      if (e.code() != ErrorCode.TOO_LARGE
          || e.outcome() != Outcome.NOT_APPLIED
          || items.size() == 1) {
        throw e;
      }
      transact(items.subList(0, items.size() / 2), work);
      transact(items.subList(items.size() / 2, items.size()), work);
    }
  }

  private static long nowMillis() {
    return Platform.system().clock().wallMillis();
  }
}
