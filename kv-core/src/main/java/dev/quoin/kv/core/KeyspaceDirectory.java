package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.export.KeyspaceLifetimes;
import dev.quoin.kv.core.meta.CapacityRecord;
import dev.quoin.kv.core.meta.KeyspaceRecords;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The keyspaces of an embedded store, which it persists as {@link KeyspaceRecords}. */
final class KeyspaceDirectory {
  /** The number under which a transaction reads a keyspace that does not exist. */
  static final int ABSENT = Integer.MAX_VALUE;

  private final StorageEngine engine;
  private final Table meta;
  private final SizeLimits newLimits;
  private final RouteRule route;
  private final KeyspaceLifetimes lifetimes;
  private final ConcurrentHashMap<String, KeyspaceTable> byName = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Integer, KeyspaceTable> byNumber = new ConcurrentHashMap<>();
  private final ReentrantLock lock = new ReentrantLock();

  /** The read lock keeps new keyspaces from appearing, since they have no key locks before. */
  private final ReadWriteLock appearance = new ReentrantReadWriteLock();

  private volatile int limit = Integer.MAX_VALUE;
  private volatile int lastNumber;

  KeyspaceDirectory(
      StorageEngine engine, Table meta, SizeLimits newLimits, RouteRule route, Clock clock) {
    this.lifetimes = new KeyspaceLifetimes(clock);
    this.engine = engine;
    this.meta = meta;
    this.newLimits = newLimits;
    this.route = route;
    Bytes last = engine.get(meta, KeyspaceRecords.LAST_NUMBER);
    if (last != null) {
      lastNumber = MetaRecord.open(KeyspaceRecords.LAST_NUMBER, last).getInt();
    }
    // Checks every record, because a damaged key would make a keyspace's table look orphaned.
    try (Cursor cursor = engine.scan(meta, ScanRange.all())) {
      while (cursor.next()) {
        ByteBuffer fields = MetaRecord.open(cursor.key(), cursor.value());
        String name = KeyspaceRecords.nameOf(cursor.key());
        if (name == null) {
          continue;
        }
        KeyspaceRoute saved = KeyspaceRecords.decode(name, fields);
        // Earlier releases restored an empty keyspace without a table. It still reads as empty.
        if (!engine.isReadOnly()
            || engine.tableNames().contains(StoreLayout.table(saved.number()))) {
          add(table(saved));
        }
      }
    }
    if (!engine.isReadOnly()) {
      dropOrphanedTables();
    }
  }

  /** Drops orphaned tables, left by a crash while a keyspace was being created or dropped. */
  private void dropOrphanedTables() {
    Set<String> orphans = new TreeSet<>(engine.tableNames());
    orphans.removeIf(table -> !StoreLayout.isKeyspace(table));
    orphans.remove(StoreLayout.table(ExpiryIndex.KEYSPACE));
    byName.values().forEach(keyspace -> orphans.remove(keyspace.table().name()));
    for (String table : orphans) {
      try {
        engine.dropTable(engine.table(table));
      } catch (KvException e) {
        System.getLogger(KeyspaceDirectory.class.getName())
            .log(
                System.Logger.Level.WARNING,
                "failed to delete table "
                    + table
                    + " of a dropped keyspace; will retry when the store is reopened",
                e);
      }
    }
  }

  private void add(KeyspaceTable keyspace) {
    byNumber.put(keyspace.route().number(), keyspace);
    lifetimes.defined(keyspace.definition());
    appearance.writeLock().lock();
    try {
      byName.put(keyspace.route().name(), keyspace);
    } finally {
      appearance.writeLock().unlock();
    }
  }

  private KeyspaceTable table(KeyspaceRoute route) {
    return new KeyspaceTable(route, engine, engine.table(StoreLayout.table(route.number())));
  }

  Set<String> names() {
    return Collections.unmodifiableSet(new TreeSet<>(byName.keySet()));
  }

  Collection<KeyspaceTable> all() {
    return byNumber.values();
  }

  List<KeyspaceRoute> routes() {
    return byName.values().stream().map(KeyspaceTable::route).toList();
  }

  KeyspaceLifetimes lifetimes() {
    return lifetimes;
  }

  /** Returns the highest keyspace number ever assigned. */
  int lastNumber() {
    return lastNumber;
  }

  @Nullable KeyspaceTable find(int number) {
    return byNumber.get(number);
  }

  @Nullable KeyspaceTable find(String name) {
    return byName.get(name);
  }

  /** Like {@link #find(String)}, but throws INVALID_ARGUMENT if no keyspace can have the name. */
  @Nullable KeyspaceTable findChecked(String name) {
    KeyspaceTable found = byName.get(name);
    if (found == null) {
      Arguments.checkKeyspace(name);
    }
    return found;
  }

  /** Returns a route with the number {@link #ABSENT}, and the limits of a new keyspace. */
  KeyspaceRoute absent(String name) {
    return new KeyspaceRoute(
        name, ABSENT, KeyspaceRecords.NO_POOL, route, newLimits.keyBytes(), newLimits.valueBytes());
  }

  /**
   * Runs a task while some keyspaces stay absent, or returns null if one of them exists. The task
   * must not create a keyspace.
   */
  <T> @Nullable T whileAbsent(List<String> names, Supplier<T> task) {
    appearance.readLock().lock();
    try {
      return names.stream().anyMatch(byName::containsKey) ? null : task.get();
    } finally {
      appearance.readLock().unlock();
    }
  }

  /** Sets the number of keyspaces at which creating another one fails. */
  void limit(int max) {
    limit = max;
  }

  /** Returns a keyspace, creating it durably if necessary. A failure is NOT_APPLIED. */
  KeyspaceTable findOrCreate(String name) {
    KeyspaceTable found = byName.get(name);
    if (found != null) {
      return found;
    }
    lock.lock();
    try {
      found = byName.get(name);
      return found == null ? createLocked(name, route, newLimits.valueBytes()) : found;
    } finally {
      lock.unlock();
    }
  }

  /** Like {@link #findOrCreate}, but throws CONDITION_FAILED if the keyspace exists. */
  void create(String name, RouteRule rule) {
    create(name, rule, newLimits.valueBytes());
  }

  void create(String name, RouteRule rule, int valueLimit) {
    lock.lock();
    try {
      if (byName.containsKey(name)) {
        throw KvException.notApplied(
            ErrorCode.CONDITION_FAILED, "keyspace " + name + " already exists");
      }
      createLocked(name, rule, valueLimit);
    } finally {
      lock.unlock();
    }
  }

  /** Implements {@link dev.quoin.kv.Kv#raiseLimits}. No write sees a limit that is not durable. */
  SizeLimits raiseLimits(Request.RaiseLimits raise) {
    Arguments.checkLimits(raise);
    KeyspaceLimits.checkEngine(
        engine.name(), engine.limits().holdsLongKeys(), "the new key limit", raise.keyBytes());
    lock.lock();
    try {
      KeyspaceTable keyspace = findOrCreate(raise.name());
      KeyspaceRoute raised = keyspace.route().raisedTo(raise.keyBytes(), raise.valueBytes());
      if (!raised.equals(keyspace.route())) {
        try (WriteBatch batch = engine.newBatch()) {
          KeyspaceRecords.put(batch, meta, raised);
          engine.write(batch, StoreLayout.strongest(engine));
        }
        keyspace.route(raised);
        lifetimes.redefine(keyspace::definition);
      }
      return raised.limits();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Durably drops a keyspace with all its entries. Concurrent writes to it fail with NOT_FOUND.
   *
   * @param number the number that the keyspace must have, or 0 for any
   * @return false if there is no such keyspace
   * @throws KvException with the outcome PARTIAL if its table could not be deleted
   */
  boolean drop(String name, int number) {
    lock.lock();
    try {
      KeyspaceTable dropped = byName.get(name);
      if (dropped == null || (number != 0 && number != dropped.route().number())) {
        return false;
      }
      try (WriteBatch batch = engine.newBatch()) {
        batch.delete(meta, KeyspaceRecords.key(name));
        if (dropped.evictor() != null) {
          batch.delete(meta, CapacityRecord.key(dropped.route().number()));
        }
        engine.write(batch, StoreLayout.strongest(engine));
      }
      lifetimes.dropped(dropped.route());
      byName.remove(name);
      byNumber.remove(dropped.route().number());
      dropped.drop();
      removeEntries(dropped);
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void removeEntries(KeyspaceTable dropped) {
    try {
      engine.dropTable(dropped.table());
    } catch (KvException e) {
      throw new KvException(
          e.code(),
          Outcome.PARTIAL,
          "keyspace %s was dropped, but its space will not be reclaimed until the store is reopened: %s"
              .formatted(dropped.route().name(), e.getMessage()),
          e);
    }
  }

  /** Creates a keyspace. A crash can leave an empty table, which the next open removes. */
  private KeyspaceTable createLocked(String name, RouteRule rule, int valueLimit) {
    // The internal keyspace of locks is exempt from the limit.
    if (byName.size() >= limit && !name.equals(Leases.KEYSPACE)) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "cannot create keyspace %s: the store has %s keyspaces and the limit is %s; drop one or raise the limit"
              .formatted(name, byName.size(), limit));
    }
    try {
      KeyspaceTable created = write(name, rule, valueLimit);
      add(created);
      return created;
    } catch (KvException e) {
      throw KvException.notApplied(
          e.code(), "cannot create keyspace " + name + ": " + e.getMessage(), e);
    }
  }

  private KeyspaceTable write(String name, RouteRule rule, int valueLimit) {
    int number = lastNumber + 1;
    KeyspaceTable created =
        table(
            new KeyspaceRoute(
                name, number, KeyspaceRecords.NO_POOL, rule, newLimits.keyBytes(), valueLimit));
    KeyspaceRecords.save(engine, meta, List.of(created.definition()), number);
    lastNumber = number;
    return created;
  }
}
