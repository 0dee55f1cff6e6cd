package dev.quoin.kv.cli.admin;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The facts of the catalog's leader, which alone knows the progress of splits and the size of
 * keyspaces.
 */
record CatalogFacts(Map<String, String> facts) {
  /** Falls back to any node if the leader is unknown or this client cannot reach it. */
  static CatalogFacts of(KvClient client) {
    ShardMap.Pool catalog = client.admin().map().pools().get(CatalogState.CATALOG_POOL);
    String leader = catalog == null ? null : catalog.shards().get(0).leader();
    try {
      return new CatalogFacts(leader == null ? client.describe() : client.admin().describe(leader));
    } catch (KvException e) {
      if (!e.code().isRetryable()) {
        throw e;
      }
      return new CatalogFacts(client.describe());
    }
  }

  /** Returns the facts whose names start with a prefix, by the rest of their names. */
  Map<String, String> withPrefix(String prefix) {
    Map<String, String> found = new LinkedHashMap<>();
    facts.forEach(
        (name, value) -> {
          if (name.startsWith(prefix)) {
            found.put(name.substring(prefix.length()), value);
          }
        });
    return found;
  }

  boolean isSplitting(String pool) {
    return List.of(facts.getOrDefault(ClusterStatus.SPLITTING_FACT, "").split(",", -1))
        .contains(pool);
  }
}
