package dev.quoin.kv.server.overview;

import java.util.ArrayList;
import java.util.List;

/**
 * Counts of the data requests that a node has received. Immutable.
 *
 * @param failures the number of failed or rejected requests
 * @param buckets a latency histogram: one count per bound, and one for slower requests
 */
public record RequestTotals(long reads, long writes, long failures, List<Long> buckets) {
  public RequestTotals {
    buckets = List.copyOf(buckets);
  }

  /** Returns the difference between these totals and earlier ones. */
  RequestTotals since(RequestTotals earlier) {
    List<Long> added = new ArrayList<>(buckets.size());
    for (int i = 0; i < buckets.size(); i++) {
      added.add(buckets.get(i) - earlier.buckets.get(i));
    }
    return new RequestTotals(
        reads - earlier.reads, writes - earlier.writes, failures - earlier.failures, added);
  }
}
