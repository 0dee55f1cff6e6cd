package dev.quoin.kv.server.overview;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node's request counters. Thread-safe. */
public interface RequestCounts {
  /** Enables counting, which is off at first so that an unmonitored node does not pay for it. */
  void begin();

  /** Returns the totals so far, or null if counting is not enabled. */
  @Nullable RequestTotals totals();

  /** Returns the upper bounds of the latency buckets in {@link RequestTotals}. */
  List<Long> boundNanos();
}
