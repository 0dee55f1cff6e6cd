package dev.quoin.kv.core;

import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.List;

/**
 * What a replica has to know that begins with the entries of an embedded store. Immutable.
 *
 * @param index where its log begins: above the version of every entry
 * @param keyspaces the keyspaces, which are in no pool yet
 * @param lastKeyspace the highest number a keyspace ever had
 */
public record ReplicaSeed(long index, List<KeyspaceRoute> keyspaces, int lastKeyspace) {
  /** Keeps a copy. */
  public ReplicaSeed {
    keyspaces = List.copyOf(keyspaces);
  }

  /**
   * Turns a copy of an embedded store, which nobody else uses, into the engine of a replica. The
   * entries stay as they are. Clients' sessions end: what they send again is refused as in doubt.
   * All of it is durable on return; after a failure the copy is of no use.
   *
   * @throws dev.quoin.kv.KvException WRONG_ENGINE if it is a replica's, DAMAGED, FORMAT_TOO_NEW,
   *     IO_ERROR
   */
  public static ReplicaSeed convert(StorageEngine copy, Platform platform) {
    Table meta = copy.table(MetaRecord.TABLE);
    StoreLayout.claim(copy, meta, StoreLayout.EMBEDDED, StoreLayout.unlogged(copy));
    KeyspaceDirectory directory =
        new KeyspaceDirectory(
            copy,
            meta,
            EmbeddedOptions.MAX_VALUE_LIMIT_BYTES,
            RouteRule.single(),
            platform.clock());
    RevisionSource revisions = new RevisionSource(copy, meta, platform);
    ReplicaSeed seed =
        new ReplicaSeed(
            Math.max(1, revisions.ceiling()), directory.routes(), directory.lastNumber());
    if (copy.tableNames().contains(StoreLayout.SESSIONS)) {
      copy.dropTable(copy.table(StoreLayout.SESSIONS));
    }
    removeAll(copy, meta);
    KeyspaceStateMachine.begin(copy, seed.index(), revisions.timestamp());
    return seed;
  }

  private static void removeAll(StorageEngine engine, Table meta) {
    try (WriteBatch batch = engine.newBatch()) {
      try (Cursor cursor = engine.scan(meta, ScanRange.all().withoutValues())) {
        while (cursor.next()) {
          batch.delete(meta, cursor.key());
        }
      }
      engine.write(batch, StoreLayout.unlogged(engine));
    }
  }
}
