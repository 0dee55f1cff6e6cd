package dev.quoin.kv.server.overview;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node's request counters. Thread-safe. */
public interface RequestCounts {
  /** Returns the totals so far, or null if the node records no metrics. */
  @Nullable RequestTotals totals();

  /** Returns the upper bounds of the latency buckets in {@link RequestTotals}. */
  List<Long> boundNanos();
}
