package dev.quoin.kv.spi.storage;

import java.util.Map;

/**
 * A point-in-time summary of an engine's size. No component is negative. After a sync and a
 * compaction, the estimates are at least half of the true value, and at most twice (entries) or
 * four times (bytes) that.
 *
 * @param entries the number of entries in all tables, which may be an estimate
 * @param liveBytes the size of all live keys and values, which may be an estimate
 * @param diskBytes the total size of the engine's files
 * @param indexBytes the heap and off-heap memory that grows with the number of keys
 * @param pendingBytes the bytes that compaction has yet to rewrite or discard
 * @param details engine-specific metrics, by a name that includes the unit
 */
public record EngineStatistics(
    long entries,
    long liveBytes,
    long diskBytes,
    long indexBytes,
    long pendingBytes,
    Map<String, Long> details) {
  /** Creates statistics with an unmodifiable copy of the details. */
  public EngineStatistics {
    details = Map.copyOf(details);
  }
}
