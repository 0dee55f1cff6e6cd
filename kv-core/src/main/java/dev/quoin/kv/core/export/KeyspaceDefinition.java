package dev.quoin.kv.core.export;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;

/**
 * Everything that a copy of a keyspace needs besides its entries. Immutable.
 *
 * @param route the name, number, pool, route rule and size limits
 * @param quotaBytes the quota, or {@link #NO_QUOTA}
 */
public record KeyspaceDefinition(KeyspaceRoute route, long quotaBytes, Capacity capacity) {
  public static final long NO_QUOTA = 0;

  /** Returns a definition without a quota. */
  public static KeyspaceDefinition of(KeyspaceRoute route, Capacity capacity) {
    return new KeyspaceDefinition(route, NO_QUOTA, capacity);
  }

  /** Returns a copy whose quota and capacity admit whatever those of either definition do. */
  public KeyspaceDefinition widenedTo(KeyspaceDefinition other) {
    return new KeyspaceDefinition(
        route,
        quotaBytes == NO_QUOTA || other.quotaBytes == NO_QUOTA
            ? NO_QUOTA
            : Math.max(quotaBytes, other.quotaBytes),
        new Capacity(
            Math.max(capacity.entries(), other.capacity.entries()),
            Math.max(capacity.bytes(), other.capacity.bytes())));
  }
}
