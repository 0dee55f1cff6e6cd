package dev.quoin.kv.cli.command;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.StoreKeyspaces;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the definitions of keyspaces from any kind of store. */
public final class Definitions {
  /**
   * What a store reveals of a keyspace's definition.
   *
   * @param pool null unless the store is a cluster
   * @param rule null on a standalone node, which does not report it
   * @param quotaBytes the quota, or {@link KeyspaceDefinition#NO_QUOTA}
   */
  public record Visible(
      @Nullable String pool, @Nullable RouteRule rule, long quotaBytes, Capacity capacity) {}

  private final Kv kv;
  private final Map<String, KeyspaceRoute> routes = new TreeMap<>();
  private final boolean isCluster;
  private final StatusFacts facts;

  /** Reads the routes and quotas as they are now. */
  public Definitions(OpenStore store) {
    this.kv = store.kv();
    ShardMap map = clusterMap(kv);
    this.isCluster = map != null;
    this.facts = isCluster ? new StatusFacts(((KvClient) kv).describe()) : StatusFacts.NONE;
    if (map != null) {
      routes.putAll(map.keyspaces());
    } else if (kv instanceof EmbeddedKv embedded) {
      StoreKeyspaces.routes(embedded).forEach(route -> routes.put(route.name(), route));
    }
  }

  /** Returns the shard map, or null if the store is not a cluster. */
  public static @Nullable ShardMap clusterMap(Kv kv) {
    try {
      return kv instanceof KvClient client ? client.admin().map() : null;
    } catch (KvException e) {
      if (!e.isUnsupportedOperation()) {
        throw e;
      }
      return null;
    }
  }

  /** Returns the sorted names of the keyspaces that one node knows, which needs no majority. */
  public static Set<String> knownKeyspaces(Kv kv) {
    ShardMap map = clusterMap(kv);
    return map == null ? kv.keyspaces() : new TreeSet<>(map.keyspaces().keySet());
  }

  /** Returns a keyspace's limits, or null on a standalone node, which does not list them. */
  public @Nullable SizeLimits limits(String keyspace) {
    KeyspaceRoute route = routes.get(keyspace);
    return route == null ? null : route.limits();
  }

  public Visible of(String keyspace) {
    KeyspaceRoute route = routes.get(keyspace);
    return new Visible(
        route == null || !isCluster ? null : route.pool(),
        route == null ? null : route.rule(),
        Objects.requireNonNullElse(
            facts.number(Facts.QUOTA + keyspace), KeyspaceDefinition.NO_QUOTA),
        kv.capacity(keyspace));
  }
}
