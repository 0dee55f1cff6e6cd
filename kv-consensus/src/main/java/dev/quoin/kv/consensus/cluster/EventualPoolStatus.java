package dev.quoin.kv.consensus.cluster;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How one node sees an eventual pool.
 *
 * @param shards how many shards the pool has
 * @param coordinated how many of them this node coordinates
 * @param behind how many of its replicas are catching up
 * @param suspects the nodes with replicas that it does not hear
 * @param sinceComparison the age of the oldest of its replicas' last full comparisons, which bounds
 *     their lag; null until each has had one
 * @param repairedEntries how many writes it has fetched from others
 * @param repairBytes what was sent for that
 */
public record EventualPoolStatus(
    int shards,
    int coordinated,
    int behind,
    List<String> suspects,
    @Nullable Duration sinceComparison,
    long repairedEntries,
    long repairBytes) {
  /** Returns the line that {@code kv status} shows. */
  public String describe() {
    return "coordinates %s of %s shards; %s; %s; compared %s; repaired %s entries, %s bytes sent"
        .formatted(
            coordinated,
            shards,
            behind == 0 ? "lacks nothing" : "catches up in " + behind,
            suspects.isEmpty() ? "hears all" : "does not hear " + String.join(", ", suspects),
            sinceComparison == null ? "never" : sinceComparison.toSeconds() + " s ago",
            repairedEntries,
            repairBytes);
  }
}
