package dev.quoin.kv.cli.records;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.FailureReport;
import dev.quoin.kv.cli.records.TableWrites.Write;
import dev.quoin.kv.records.RecordKeys;
import dev.quoin.kv.records.TableKeys;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Loads the keys of tables, so that every index is complete or unbuilt wherever the load stops. Not
 * thread-safe.
 *
 * <p>The load is a writer that does not declare the indexes. While a table has no list, its indexes
 * count as unbuilt, and the load only marks the table as one that it fills. If a lookup adds a list
 * meanwhile, the load leaves a note with each further row. Without the mark, a table with indexes
 * and rows is in use, and the load changes nothing in it.
 *
 * <p>The file's own entries only save the build. They are taken while the table has no list and is
 * a copy of the file's, and count once the load has stored the file's list, which it does last.
 */
final class TableLoad implements Closeable {
  private static final int TABLES_PER_WRITE = 128;

  private final Keyspace keyspace;
  private final TableWrites store;
  private final Map<TableKeys, LoadedTable> tables = new LinkedHashMap<>();
  private final List<Write> pending = new ArrayList<>();
  private final Map<TableKeys, Boolean> hasStoredList = new HashMap<>();

  /**
   * The keys of indexes that came before their table's list. They may also be an application's own
   * keys, such as tuples with a path, so they are written in the end if no list has turned up.
   */
  private @Nullable HeldRecords held;

  private @Nullable LoadedTable previous;

  /** Whether the store had no key of any record store. Null until the file has had a table. */
  private @Nullable Boolean wasEmpty;

  /** An eventual pool has no transactions, and thus no tables. */
  private boolean hasTransactions = true;

  TableLoad(Kv kv, Keyspace keyspace) {
    this.keyspace = keyspace;
    this.store = new TableWrites(kv, keyspace.name());
  }

  /**
   * Writes the records that belong to tables, and returns the others.
   *
   * @param areSkipped whether an earlier load has acknowledged the records. That load has stored
   *     their rows, but not their lists
   */
  List<FileRecord> take(List<FileRecord> records, boolean areSkipped) throws IOException {
    if (!hasTransactions) {
      return records;
    }
    try {
      return sort(records, areSkipped);
    } catch (KvException e) {
      if (e.isUnsupportedOperation() && wasEmpty == null) {
        hasTransactions = false;
        tables.clear();
        return records;
      }
      throw e.code() != ErrorCode.FORBIDDEN
          ? e
          : new FailureReport.WithAdvice(
              e, "to load the rows of a table, the user must be able to read and write the table");
    }
  }

  private List<FileRecord> sort(List<FileRecord> records, boolean areSkipped) throws IOException {
    List<@Nullable LoadedTable> owners = new ArrayList<>();
    Set<LoadedTable> reached = new LinkedHashSet<>();
    for (FileRecord record : records) {
      TableKeys keys = RecordKeys.tableOf(record.key());
      LoadedTable table = keys == null ? null : tables.computeIfAbsent(keys, LoadedTable::new);
      owners.add(table);
      if (table != null && !table.isInspected) {
        table.isInspected = true;
        reached.add(table);
      }
    }
    inspect(reached, areSkipped);

    List<FileRecord> others = new ArrayList<>();
    for (int i = 0; i < records.size(); i++) {
      LoadedTable table = owners.get(i);
      if (previous != null) {
        previous.continuesWith(records.get(i).key());
      }
      previous = table;
      if (table == null) {
        others.add(records.get(i));
      } else {
        add(table, records.get(i), areSkipped);
      }
    }
    flush();
    return others;
  }

  private void inspect(Set<LoadedTable> reached, boolean areSkipped) {
    if (!reached.isEmpty()) {
      store.prepare(reached);
      wasEmpty = wasEmpty == null ? !areSkipped && store.hasNoRecordStore() : wasEmpty;
    }
  }

  private void add(LoadedTable table, FileRecord record, boolean isSkipped) throws IOException {
    boolean tookIndexes = table.takesIndexes();
    table.saw(record.key());
    if (tookIndexes && !table.takesIndexes()) {
      // The record may replace a row whose entries have been taken.
      flush();
      var _ = store.clear(table.keys);
    }
    if (table.rowKeys.contains(record.key())) {
      table.rows++;
      if (!isSkipped) {
        pending.add(new Write(table, record, true));
      }
    } else if (record.key().equals(table.keys.list())) {
      table.sawList(record.value());
      table.isCopy = Boolean.TRUE.equals(wasEmpty) || isCopy(table);
    } else if (table.takes(record.key())) {
      pending.add(new Write(table, record, false));
    } else if (table.list == null && !record.key().equals(table.keys.loadMark())) {
      held = held == null ? new HeldRecords() : held;
      held.add(record);
    }
  }

  private boolean isCopy(LoadedTable table) {
    flush();
    return store.clear(table.keys) && keyspace.count(table.rowKeys) == table.rows;
  }

  private void flush() {
    if (!pending.isEmpty()) {
      store.write(pending);
      pending.clear();
    }
  }

  /** Returns the next record that has turned out to belong to no table, or null if none is left. */
  @Nullable FileRecord nextForeign() throws IOException {
    while (held != null) {
      FileRecord record = held.take();
      if (record == null || !belongsToTable(record)) {
        return record;
      }
    }
    return null;
  }

  private boolean belongsToTable(FileRecord record) {
    LoadedTable table = tables.get(RecordKeys.tableOf(record.key()));
    return table != null
        && (table.list != null || hasStoredList.computeIfAbsent(table.keys, store::hasList));
  }

  /** Stores the file's lists, after its last record. */
  void finish() {
    tables.values().stream()
        .filter(table -> table.rows > 0 || table.list != null)
        .gather(Gatherers.windowFixed(TABLES_PER_WRITE))
        .forEach(store::finish);
  }

  @Override
  public void close() throws IOException {
    if (held != null) {
      held.close();
    }
  }
}
