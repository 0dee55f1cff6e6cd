package dev.quoin.kv.cluster;

import dev.quoin.kv.spi.internal.Internal;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of an eventual pool, as seen from one node.
 *
 * @param shards the number of shards in the pool
 * @param coordinated the number of shards that this node coordinates
 * @param behind the number of local replicas that are catching up
 * @param suspects the unreachable nodes that hold replicas of the pool
 * @param sinceComparison the time since the local replicas last all completed anti-entropy, which
 *     bounds their lag; null until each has done so once
 * @param repairedEntries the number of writes that anti-entropy has fetched
 * @param repairBytes the bytes that anti-entropy has transferred
 * @param purgedTombstones the number of tombstones that the open local replicas have purged
 */
@Internal
public record EventualPoolStatus(
    int shards,
    int coordinated,
    int behind,
    List<String> suspects,
    @Nullable Duration sinceComparison,
    long repairedEntries,
    long repairBytes,
    long purgedTombstones) {
  /** Returns the line that {@code kv status} shows. */
  public String describe() {
    return "coordinates %s of %s shards; %s; %s; last compared %s; repaired %s entries, %s bytes sent; purged %s tombstones"
        .formatted(
            coordinated,
            shards,
            behind == 0 ? "up to date" : "catching up on " + behind,
            suspects.isEmpty()
                ? "all peers reachable"
                : "cannot reach " + String.join(", ", suspects),
            sinceComparison == null ? "never" : sinceComparison.toSeconds() + " s ago",
            repairedEntries,
            repairBytes,
            purgedTombstones);
  }
}
