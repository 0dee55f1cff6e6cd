package dev.quoin.kv.core;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.core.operation.EvictionLog;
import dev.quoin.kv.core.operation.Evictor;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** A keyspace of an embedded store and the engine table that holds its entries. */
final class KeyspaceTable {
  /** Guards the steps and the replacement of the evictor. Fair, and acquired before key locks. */
  final ReentrantLock evictionLock = new ReentrantLock(true);

  /** Why the last eviction pass could not read the keys, or null if it could. */
  volatile @Nullable KvException evictionDamage;

  final EvictionLog evictionLog;

  private final KeyspaceReader reader;
  private volatile KeyspaceRoute route;
  private volatile boolean dropped;
  private volatile @Nullable Evictor evictor;

  KeyspaceTable(KeyspaceRoute route, StorageEngine engine, Table table) {
    this.route = route;
    this.evictionLog = new EvictionLog(route.name());
    this.reader = new KeyspaceReader(route.name(), route.number(), engine, table);
  }

  /** Returns the keyspace's name, number, route rule and limits. Its pool name is empty. */
  KeyspaceRoute route() {
    return route;
  }

  /** Replaces the route with one that differs only in its limits. */
  void route(KeyspaceRoute raised) {
    route = raised;
  }

  KeyspaceDefinition definition() {
    Evictor current = evictor;
    return KeyspaceDefinition.of(route, current == null ? Capacity.UNLIMITED : current.capacity());
  }

  KeyspaceReader reader() {
    return reader;
  }

  Table table() {
    return reader.table();
  }

  /** Returns the evictor, or null unless the keyspace has a capacity. */
  @Nullable Evictor evictor() {
    return evictor;
  }

  void evictor(@Nullable Evictor other) {
    evictor = other;
    evictionDamage = null;
  }

  /** Marks the keyspace as dropped, so that callers that cached it look its name up again. */
  void drop() {
    dropped = true;
  }

  boolean isDropped() {
    return dropped;
  }
}
