package dev.quoin.kv.cli.admin;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.spi.routing.ShardMap;

/**
 * The facts of the catalog's leader, which alone knows the progress of splits and the size of
 * keyspaces.
 */
final class CatalogFacts {
  private CatalogFacts() {}

  /** Falls back to any node if the leader is unknown or this client cannot reach it. */
  static StatusFacts of(KvClient client) {
    ShardMap.Pool catalog = client.admin().map().pools().get(CatalogState.CATALOG_POOL);
    String leader = catalog == null ? null : catalog.shards().get(0).leader();
    try {
      return new StatusFacts(leader == null ? client.describe() : client.admin().describe(leader));
    } catch (KvException e) {
      if (!e.code().isRetryable()) {
        throw e;
      }
      return new StatusFacts(client.describe());
    }
  }
}
