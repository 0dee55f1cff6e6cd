package dev.quoin.kv.cluster;

import dev.quoin.kv.spi.internal.Internal;
import java.time.Duration;

/**
 * The options that decide where replicas are placed, and when they are replaced. Immutable.
 *
 * @param zone the node's failure domain, or empty
 * @param repairDelay how long a node must be down before its replicas are rebuilt on other nodes;
 *     zero disables that
 * @param parentRetention how long the shards that a split has replaced are kept, so that watches
 *     and backups can read their last changes
 */
@Internal
public record LayoutOptions(String zone, Duration repairDelay, Duration parentRetention) {
  public static final LayoutOptions DEFAULTS =
      new LayoutOptions("", Duration.ofMinutes(10), Duration.ofMinutes(5));
}
