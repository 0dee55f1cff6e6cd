package dev.quoin.kv.core;

import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;

/** A keyspace of an embedded store, until it is dropped. */
final class KeyspaceTable {
  private final KeyspaceRoute route;
  private final KeyspaceReader reader;
  private volatile boolean dropped;

  KeyspaceTable(KeyspaceRoute route, StorageEngine engine, Table table) {
    this.route = route;
    this.reader = new KeyspaceReader(route.name(), route.number(), engine, table);
  }

  /** Returns what is known of it; it is in no pool. */
  KeyspaceRoute route() {
    return route;
  }

  KeyspaceReader reader() {
    return reader;
  }

  Table table() {
    return reader.table();
  }

  /** Has whoever remembers this keyspace look for the one that has its name now. */
  void drop() {
    dropped = true;
  }

  boolean isDropped() {
    return dropped;
  }
}
