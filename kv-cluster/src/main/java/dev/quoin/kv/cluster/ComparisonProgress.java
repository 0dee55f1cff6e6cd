package dev.quoin.kv.cluster;

import dev.quoin.kv.spi.internal.Internal;
import java.util.Map;

/**
 * The progress of a comparison that an operator has requested.
 *
 * @param shards the number of shards to compare
 * @param verdicts the shards that are finished, by group
 * @param bytes the size of the entries that were compared so far
 */
@Internal
public record ComparisonProgress(int shards, Map<Long, Verdict> verdicts, long bytes) {}
