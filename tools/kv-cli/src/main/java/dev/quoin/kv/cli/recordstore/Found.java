package dev.quoin.kv.cli.recordstore;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.records.WorkQueue;

/** A queue or a table, and where it is stored. The commands read its values as bytes. */
record Found(String keyspace, String storeName, RecordStore store, String name) {
  WorkQueue<Bytes> queue() {
    return store.queue(name, Codec.bytes());
  }

  Table<Bytes, Bytes> table() {
    return store.table(name, Bytes.class, Codec.bytes());
  }

  /** Returns the options that select its record store. */
  String options() {
    return "--keyspace " + keyspace + " --store " + Escapes.of(storeName);
  }
}
