package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.export.KeyspaceLifetimes;
import dev.quoin.kv.spi.lease.Leases;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineLimits;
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
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The keyspaces of an embedded store, kept in the table {@code meta}: under {@code keyspace/NAME}
 * its number, key limit and value limit, four bytes each, and its route as text, or nothing if all
 * keys are of one route; under {@code keyspaces} the last number given. The entries of keyspace 7
 * lie in the table {@code d7}.
 */
final class KeyspaceDirectory {
  private static final Bytes PREFIX = Bytes.utf8("keyspace/");
  private static final Bytes LAST_NUMBER = Bytes.utf8("keyspaces");

  static final String NO_POOL = "";

  private final StorageEngine engine;
  private final Table meta;
  private final int valueLimitBytes;
  private final RouteRule route;
  private final KeyspaceLifetimes lifetimes;
  private final ConcurrentHashMap<String, KeyspaceTable> known = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Integer, KeyspaceTable> byNumber = new ConcurrentHashMap<>();
  private final ReentrantLock making = new ReentrantLock();
  private volatile int limit = Integer.MAX_VALUE;
  private volatile int lastNumber;

  KeyspaceDirectory(
      StorageEngine engine, Table meta, int valueLimitBytes, RouteRule route, Clock clock) {
    this.lifetimes = new KeyspaceLifetimes(clock);
    this.engine = engine;
    this.meta = meta;
    this.valueLimitBytes = valueLimitBytes;
    this.route = route;
    Bytes last = engine.get(meta, LAST_NUMBER);
    if (last != null) {
      lastNumber = MetaRecord.open(LAST_NUMBER, last).getInt();
    }
    try (Cursor cursor = engine.scan(meta, ScanRange.forward(KeyRange.prefix(PREFIX)))) {
      while (cursor.next()) {
        String name = cursor.key().slice(PREFIX.length(), cursor.key().length()).toUtf8();
        ByteBuffer fields = MetaRecord.open(cursor.key(), cursor.value());
        int number = fields.getInt();
        int keyLimit = fields.getInt();
        int valueLimit = fields.getInt();
        add(table(new KeyspaceRoute(name, number, NO_POOL, rule(fields), keyLimit, valueLimit)));
      }
    }
    removeLeftovers();
  }

  /** A crash may have come between the end of a keyspace, or its beginning, and its table's. */
  private void removeLeftovers() {
    Set<String> left = new TreeSet<>(engine.tableNames());
    left.removeIf(table -> !StoreLayout.isKeyspace(table));
    left.remove(StoreLayout.table(ExpiryIndex.KEYSPACE));
    known.values().forEach(keyspace -> left.remove(keyspace.table().name()));
    for (String table : left) {
      try {
        engine.dropTable(engine.table(table));
      } catch (KvException e) {
        System.getLogger(KeyspaceDirectory.class.getName())
            .log(
                System.Logger.Level.WARNING,
                "table " + table + " of a dropped keyspace stays until the store is opened again",
                e);
      }
    }
  }

  private void add(KeyspaceTable keyspace) {
    byNumber.put(keyspace.route().number(), keyspace);
    lifetimes.created(keyspace.route());
    known.put(keyspace.route().name(), keyspace);
  }

  private KeyspaceTable table(KeyspaceRoute route) {
    return new KeyspaceTable(route, engine, engine.table(StoreLayout.table(route.number())));
  }

  private static RouteRule rule(ByteBuffer fields) {
    return fields.hasRemaining()
        ? RouteRule.parse(Bytes.copyOf(fields).toUtf8())
        : RouteRule.single();
  }

  Set<String> names() {
    return Collections.unmodifiableSet(new TreeSet<>(known.keySet()));
  }

  List<KeyspaceRoute> routes() {
    return known.values().stream().map(KeyspaceTable::route).toList();
  }

  KeyspaceLifetimes lifetimes() {
    return lifetimes;
  }

  /** Returns the highest number a keyspace ever had. */
  int lastNumber() {
    return lastNumber;
  }

  @Nullable KeyspaceTable find(int number) {
    return byNumber.get(number);
  }

  @Nullable KeyspaceTable find(String name) {
    return known.get(name);
  }

  /** Makes no further keyspace from now on while there are so many. */
  void limit(int most) {
    limit = most;
  }

  /**
   * Returns a keyspace, which is made, durably, if there is none.
   *
   * @throws KvException NOT_APPLIED if it cannot be made
   */
  KeyspaceTable findOrMake(String name) {
    KeyspaceTable found = known.get(name);
    if (found != null) {
      return found;
    }
    making.lock();
    try {
      found = known.get(name);
      return found == null ? make(name, route) : found;
    } finally {
      making.unlock();
    }
  }

  /**
   * Makes a keyspace, durably.
   *
   * @throws KvException NOT_APPLIED: CONDITION_FAILED if there is one of this name, or as {@link
   *     #findOrMake}
   */
  void create(String name, RouteRule rule) {
    making.lock();
    try {
      if (known.containsKey(name)) {
        throw KvException.notApplied(
            ErrorCode.CONDITION_FAILED, "keyspace: " + name + " (expected: none of this name)");
      }
      make(name, rule);
    } finally {
      making.unlock();
    }
  }

  /**
   * Drops a keyspace with all its entries, durably. Who writes to it meanwhile is told NOT_FOUND.
   *
   * @throws KvException NOT_FOUND; PARTIAL if it is gone but has left its entries behind
   */
  void drop(String name) {
    making.lock();
    try {
      KeyspaceTable dropped = known.get(name);
      if (dropped == null) {
        throw KvException.notApplied(
            ErrorCode.NOT_FOUND, "keyspace: " + name + " (expected: one that there is)");
      }
      try (WriteBatch batch = engine.newBatch()) {
        batch.delete(meta, PREFIX.concat(Bytes.utf8(name)));
        engine.write(batch, Durability.SYNC);
      }
      lifetimes.dropped(dropped.route());
      known.remove(name);
      byNumber.remove(dropped.route().number());
      dropped.drop();
      removeEntries(dropped);
    } finally {
      making.unlock();
    }
  }

  private void removeEntries(KeyspaceTable dropped) {
    try {
      engine.dropTable(dropped.table());
    } catch (KvException e) {
      throw new KvException(
          e.code(),
          Outcome.PARTIAL,
          "keyspace %s is dropped, but its space comes back only when the store is opened again: %s"
              .formatted(dropped.route().name(), e.getMessage()),
          e);
    }
  }

  /** A crash before the batch leaves an empty table, which goes when the store is opened. */
  private KeyspaceTable make(String name, RouteRule rule) {
    // The application did not choose to create the keyspace of locks.
    if (known.size() >= limit && !name.equals(Leases.KEYSPACE)) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "cannot make keyspace %s: there are %s (expected: < %s); drop one, or allow more"
              .formatted(name, known.size(), limit));
    }
    try {
      KeyspaceTable made = write(name, rule);
      add(made);
      return made;
    } catch (KvException e) {
      throw KvException.notApplied(
          e.code(), "cannot make keyspace " + name + ": " + e.getMessage(), e);
    }
  }

  private KeyspaceTable write(String name, RouteRule rule) {
    int number = lastNumber + 1;
    int keyLimit = EngineLimits.GUARANTEED_KEY_BYTES;
    KeyspaceTable made =
        table(new KeyspaceRoute(name, number, NO_POOL, rule, keyLimit, valueLimitBytes));
    save(engine, meta, List.of(made.route()), number);
    lastNumber = number;
    return made;
  }

  /** Writes down keyspaces and the last number given, durably and in one step. */
  static void save(StorageEngine engine, Table meta, Collection<KeyspaceRoute> routes, int last) {
    try (WriteBatch batch = engine.newBatch()) {
      for (KeyspaceRoute route : routes) {
        Bytes key = PREFIX.concat(Bytes.utf8(route.name()));
        RouteRule rule = route.rule();
        Bytes text = rule instanceof RouteRule.Single ? Bytes.EMPTY : Bytes.utf8(rule.toString());
        ByteBuffer fields =
            ByteBuffer.allocate(3 * Integer.BYTES + text.length())
                .putInt(route.number())
                .putInt(route.keyLimitBytes())
                .putInt(route.valueLimitBytes())
                .put(text.asByteBuffer());
        batch.put(meta, key, MetaRecord.seal(key, fields));
      }
      batch.put(
          meta,
          LAST_NUMBER,
          MetaRecord.seal(LAST_NUMBER, ByteBuffer.allocate(Integer.BYTES).putInt(last)));
      engine.write(batch, Durability.SYNC);
    }
  }
}
