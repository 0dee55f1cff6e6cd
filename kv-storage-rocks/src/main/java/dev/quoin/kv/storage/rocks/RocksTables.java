package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The tables of one engine. Table {@code x} is stored as column family {@code t:x}, so that no name
 * collides with RocksDB's {@code default} column family, which stays empty. Callers must be inside
 * the engine's gate, except for {@link #closeAll}.
 *
 * <p>Calls on a dropped table fail with NOT_FOUND, and so do its open cursors. If a table is
 * dropped while a batch is in flight, the batch is still written to its other tables.
 */
final class RocksTables {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
  private static final String PREFIX = "t:";

  /** Estimated disk space for the metadata of a new table. */
  private static final int TABLE_BYTES = 16 << 10;

  /** The number of tombstones that a scan skips in about a millisecond. */
  static final int MANY_TOMBSTONES = 10_000;

  private final RocksEngine engine;
  private final RocksDatabase database;
  private final WriteHealth health;
  private final DiskSpaceGuard space;
  private final Map<String, RocksTable> byName = new ConcurrentHashMap<>();

  RocksTables(RocksEngine engine, RocksDatabase database, WriteHealth health, DiskSpaceGuard space)
      throws RocksDBException {
    this.space = space;
    this.engine = engine;
    this.database = database;
    this.health = health;
    for (ColumnFamilyHandle handle : database.handles()) {
      String family = new String(handle.getName(), StandardCharsets.US_ASCII);
      if (family.startsWith(PREFIX)) {
        String name = family.substring(PREFIX.length());
        byName.put(name, new RocksTable(engine, database.db(), name, handle));
      }
    }
  }

  RocksTable open(String name) {
    RocksTable found = byName.get(name);
    return found != null ? found : create(name);
  }

  Set<String> names() {
    return new TreeSet<>(byName.keySet());
  }

  Collection<RocksTable> all() {
    return byName.values();
  }

  synchronized void drop(RocksTable table) {
    health.check();
    table.checkUsable();
    space.awaitSpaceToDelete();
    // Wait for calls in progress, so that the handle can be destroyed safely.
    table.close();
    try {
      database.db().dropColumnFamily(table.handle);
    } catch (RocksDBException e) {
      throw health.writeFailed("drop table " + table.name(), e);
    }
    byName.remove(table.name(), table);
    database.filters().release(PREFIX + table.name());
    database.db().destroyColumnFamilyHandle(table.handle);
  }

  /** Flushes all memtables to table files, atomically if there is no write-ahead log. */
  synchronized void flush() throws RocksDBException {
    List<ColumnFamilyHandle> handles = handles();
    if (handles.isEmpty()) {
      return;
    }
    ResumeCheck.run(database.db());
    byName.values().forEach(table -> table.deletes.clear());
    try (FlushOptions wait = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
      database.db().flush(wait, handles);
    }
  }

  /**
   * Flushes all tables if this table's memtable has many tombstones, which compaction cannot reach
   * there. The caller must not be inside the table's gate, because {@link #drop} holds this monitor
   * while it waits for the gate to drain.
   */
  synchronized void flushDeletes(RocksTable table) throws RocksDBException {
    if (byName.containsValue(table)
        && space.hasSpaceToFlush()
        && database.db().getLongProperty(table.handle, "rocksdb.num-deletes-active-mem-table")
            > MANY_TOMBSTONES) {
      flush();
    }
  }

  /** Returns the largest input of a level-0 compaction, which RocksDB cannot split into steps. */
  long backlogBytes() {
    RocksDB db = database.db();
    Map<String, Long> backlogs = new HashMap<>();
    Map<String, Long> baseLevels = new HashMap<>();
    for (RocksTable table : all()) {
      int ticket = table.tryEnter();
      if (ticket != RocksTable.DROPPED) {
        try {
          baseLevels.put(
              PREFIX + table.name(), db.getLongProperty(table.handle, "rocksdb.base-level"));
        } catch (RocksDBException e) {
          throw health.readFailed("read the levels of " + table, e);
        } finally {
          table.leave(ticket);
        }
      }
    }
    for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
      String family = new String(file.columnFamilyName(), StandardCharsets.US_ASCII);
      if (file.level() <= baseLevels.getOrDefault(family, -1L)) {
        backlogs.merge(family, file.size(), Long::sum);
      }
    }
    return backlogs.values().stream().reduce(0L, Math::max);
  }

  /** Applies a shape to all present and future tables. */
  synchronized void reshape(TreeShape shape) throws RocksDBException {
    var changes = MutableColumnFamilyOptions.builder();
    shape.applyTo(changes);
    database.filters().reshape(shape);
    for (ColumnFamilyHandle handle : handles()) {
      database.db().setOptions(handle, changes.build());
    }
    database
        .db()
        .setDBOptions(MutableDBOptions.builder().setMaxTotalWalSize(shape.logBytes()).build());
  }

  /** Closes all tables, waiting for calls in progress. */
  void closeAll() {
    byName.values().forEach(RocksTable::close);
  }

  private List<ColumnFamilyHandle> handles() {
    return byName.values().stream().map(table -> table.handle).toList();
  }

  private synchronized RocksTable create(String name) {
    if (!NAME.matcher(name).matches()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "table name: " + name + " (expected: 1 to 64 characters from A-Z a-z 0-9 . _ -)");
    }
    RocksTable found = byName.get(name);
    if (found != null) {
      return found;
    }
    health.check();
    space.checkMarginFor(TABLE_BYTES);
    byte[] family = (PREFIX + name).getBytes(StandardCharsets.US_ASCII);
    try {
      ColumnFamilyHandle handle =
          database
              .db()
              .createColumnFamily(
                  new ColumnFamilyDescriptor(family, database.filters().optionsFor(PREFIX + name)));
      RocksTable created = new RocksTable(engine, database.db(), name, handle);
      byName.put(name, created);
      return created;
    } catch (RocksDBException e) {
      database.filters().release(PREFIX + name);
      throw health.writeFailed("create table " + name, e);
    }
  }
}
