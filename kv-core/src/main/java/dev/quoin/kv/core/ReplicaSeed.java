package dev.quoin.kv.core;

import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.core.meta.CapacityRecord;
import dev.quoin.kv.core.meta.RevisionSource;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.List;

/**
 * The initial state of a replica that starts with the data of an embedded store. Immutable.
 *
 * @param index the log index at which the replica starts; later writes get higher versions than
 *     every existing entry
 * @param timestamp the time at which the replica's clock starts
 * @param keyspaces the keyspaces, which are not yet assigned to a pool
 * @param lastKeyspace the highest keyspace number ever assigned
 */
@Internal
public record ReplicaSeed(
    long index, long timestamp, List<KeyspaceDefinition> keyspaces, int lastKeyspace) {
  public ReplicaSeed {
    keyspaces = List.copyOf(keyspaces);
  }

  /**
   * Removes from a private copy of an embedded store what a replica does not keep. Entries are
   * unchanged. Sessions end, so a retried write fails as IN_DOUBT. The caller must then initialize
   * the replica's state; until it has, and after a failure, the copy is unusable.
   *
   * @throws dev.quoin.kv.KvException WRONG_ENGINE if the copy already belongs to a replica;
   *     DAMAGED, FORMAT_TOO_NEW or IO_ERROR
   */
  public static ReplicaSeed convert(StorageEngine copy, Platform platform) {
    Table meta = copy.table(MetaRecord.TABLE);
    StoreLayout.claim(copy, meta, StoreLayout.EMBEDDED, StoreLayout.unlogged(copy));
    KeyspaceDirectory directory =
        new KeyspaceDirectory(copy, meta, SizeLimits.DEFAULT, RouteRule.single(), platform.clock());
    RevisionSource revisions = new RevisionSource(copy, meta, platform);
    ReplicaSeed seed =
        new ReplicaSeed(
            Math.max(1, revisions.ceiling()),
            revisions.timestamp(),
            directory.routes().stream()
                .map(route ->
                    CapacityRecord.define(
                        route, copy.get(meta, CapacityRecord.key(route.number()))))
                .toList(),
            directory.lastNumber());
    if (copy.tableNames().contains(StoreLayout.SESSIONS)) {
      copy.dropTable(copy.table(StoreLayout.SESSIONS));
    }
    removeAll(copy, meta);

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
