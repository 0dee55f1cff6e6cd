package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.entry.VerifiedLookup;
import dev.quoin.kv.core.export.EngineExport;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.operation.CopyPage;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.StoredEntry;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a replica's engine: {@code meta}, {@code session}, {@code transaction}, {@code
 * changed} during a split, and one for each keyspace.
 */
final class Tables {
  private static final String TRANSACTIONS = "transaction";
  private static final String CHANGED = "changed";

  /** The number of tables at which a leader admits no new one. The rest is for writes in flight. */
  static final int MAX_TABLES = EngineLimits.GUARANTEED_TABLES / 2;

  /** From this number of tables on, a drop does not wait for readers, which then start again. */
  private static final int MAX_KEPT_TABLES = MAX_TABLES / 4 * 3;

  private final StorageEngine engine;
  private final Table meta;
  private final Table session;
  private final ConcurrentHashMap<Integer, Table> data = new ConcurrentHashMap<>();

  /** The dropped keyspaces whose tables are to be removed if they are empty. */
  private final Set<Integer> released = new ConcurrentSkipListSet<>();

  /** The number of open {@link FrozenState}s. Its lock keeps one from opening during a drop. */
  private final AtomicInteger readers;

  Tables(StorageEngine engine) {
    this(engine, new AtomicInteger());
  }

  private Tables(StorageEngine engine, AtomicInteger readers) {
    this.engine = engine;
    this.readers = readers;
    this.meta = engine.table(MetaRecord.TABLE);
    this.session = engine.table(StoreLayout.SESSIONS);
    keyspaces().forEach(this::of);
  }

  /** Returns a new view of the same engine, whose drops wait for the same readers. */
  Tables reopened() {
    return new Tables(engine, readers);
  }

  FrozenState freeze() {
    synchronized (readers) {
      FrozenState state = new FrozenState(engine, readers::decrementAndGet);
      readers.incrementAndGet();
      return state;
    }
  }

  Table meta() {
    return meta;
  }

  Table session() {
    return session;
  }

  /** Returns the table of two-phase commit records, creating it if necessary. */
  Table transaction() {
    return engine.table(TRANSACTIONS);
  }

  /** Returns the table of the keys that changed during a split, creating it if necessary. */
  Table changed() {
    return engine.table(CHANGED);
  }

  void dropChanged() {
    if (engine.tableNames().contains(CHANGED)) {
      engine.dropTable(changed());
    }
  }

  /** Drops the tables of keyspaces that have no entries. A later write creates its table again. */
  void dropEmpty() {
    keyspaces().stream()
        .filter(keyspace -> keyspace != ExpiryIndex.KEYSPACE)
        .forEach(this::release);
    dropReleased();
  }

  void release(int keyspace) {
    released.add(keyspace);
  }

  /**
   * Drops the released tables that are empty, unless a reader may still need their former entries.
   * No write may be pending.
   */
  void dropReleased() {
    if (released.isEmpty()) {
      return;
    }
    synchronized (readers) {
      if (readers.get() == 0 || data.size() >= MAX_KEPT_TABLES) {
        dropReleasedNow();
      }
    }
  }

  private void dropReleasedNow() {
    boolean isSynced = false;
    for (int keyspace : List.copyOf(released)) {
      released.remove(keyspace);
      if (has(keyspace) && isEmpty(of(keyspace))) {
        try {
          if (!isSynced) {
            engine.sync(); // the drop must not become durable before the deletes
            isSynced = true;
          }
          engine.dropTable(of(keyspace));
          forget(keyspace);
        } catch (KvException e) {
          if (e.code() != ErrorCode.NO_SPACE) {
            throw e;
          }
          return; // the table is released again until it is gone
        }
      }
    }
  }

  /** Returns a live view of the keyspaces that have a table. Does not access the engine. */
  Set<Integer> open() {
    return data.keySet();
  }

  private boolean isEmpty(Table table) {
    try (Cursor cursor = engine.scan(table, ScanRange.all().withoutValues())) {
      return !cursor.next();
    }
  }

  /** Returns the table with this number in a {@link CopyPage}. */
  Table copied(int number) {
    return number == CopyPage.SESSIONS ? session : of(number);
  }

  /** Returns the numbers of the keyspaces that have a table, including the expiry index. */
  List<Integer> keyspaces() {
    return keyspaces(engine.tableNames());
  }

  static List<Integer> keyspaces(Collection<String> tables) {
    return tables.stream()
        .filter(StoreLayout::isKeyspace)
        .map(name -> Integer.parseInt(name.substring(1)))
        .toList();
  }

  /** Returns the tables in the order of their names, except the one that a split may drop. */
  List<Table> permanent() {
    // A lookup by name could recreate a table that is being dropped.
    List<Table> all = new ArrayList<>(data.values());
    all.addAll(hasTransactions() ? List.of(meta, session, transaction()) : List.of(meta, session));
    all.sort(Comparator.comparing(Table::name));
    return all;
  }

  boolean hasTransactions() {
    return engine.tableNames().contains(TRANSACTIONS);
  }

  /** Returns the reader of a keyspace, or null if the keyspace was never written. */
  @Nullable KeyspaceReader reader(int keyspace) {
    if (!has(keyspace)) {
      return null;
    }
    Table table = of(keyspace);
    return new KeyspaceReader(table.name(), keyspace, engine, table);
  }

  /** Returns an entry even if it has expired, or null if it is absent. Creates no table. */
  @Nullable StoredEntry stored(int keyspace, Bytes key) {
    Table table = has(keyspace) ? of(keyspace) : null;
    Bytes stored = table == null ? null : VerifiedLookup.get(engine, table, key);
    return table == null || stored == null ? null : StoredEntry.decode(table.name(), key, stored);
  }

  /** Returns whether the expiry index exists. Does not access the engine. */
  boolean hasExpiring() {
    return data.containsKey(ExpiryIndex.KEYSPACE);
  }

  boolean has(int keyspace) {
    return data.containsKey(keyspace) || engine.tableNames().contains(StoreLayout.table(keyspace));
  }

  /** Removes a dropped keyspace's table from the cache. */
  void forget(int keyspace) {
    data.remove(keyspace);
  }

  /** Returns the table of a keyspace, creating it if necessary. */
  Table of(int keyspace) {
    Table known = data.get(keyspace);
    return known != null
        ? known
        : data.computeIfAbsent(keyspace, number -> engine.table(StoreLayout.table(number)));
  }

  static Runnable deadlineCheck(BooleanSupplier isTimedOut) {
    return () -> {
      if (isTimedOut.getAsBoolean()) {
        throw KvException.notApplied(ErrorCode.DEADLINE_EXCEEDED, "the read timed out");
      }
    };
  }

  /** Reads a page for a backup, as {@link Export#scan} does. */
  Export.Entries export(int keyspace, @Nullable Bytes from, long sinceMillis) {
    try {
      return has(keyspace)
          ? EngineExport.scan(TableReader.of(engine), of(keyspace), from, sinceMillis)
          : EngineExport.NOTHING;
    } catch (KvException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return EngineExport.NOTHING; // the keyspace was dropped during the read
    }
  }
}
