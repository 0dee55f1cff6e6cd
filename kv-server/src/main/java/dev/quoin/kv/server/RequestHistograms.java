package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.internal.status.LatencyBuckets;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.server.overview.RequestTotals;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * A faster implementation of the two request histograms of {@link NodeMetrics}, under the same
 * names. Counters are striped by thread, so recording takes a few nanoseconds. Thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // The ordinals only index arrays in memory.
final class RequestHistograms implements MultiCollector {
  private static final int STRIPES = 16;
  private static final RequestKind[] KINDS = RequestKind.values();
  private static final ErrorCode[] FAILURES = ErrorCode.values();
  private static final long[] BOUND_NANOS =
      LatencyBuckets.latencyNanos().stream().mapToLong(Long::longValue).toArray();

  /** Cells per row: one per bucket bound, the overflow bucket, and the sum of all samples. */
  private static final int CELLS = BOUND_NANOS.length + 2;

  private static final int SUM = CELLS - 1;

  /** Rows per request kind: queue time, latency on success, and latency for each error code. */
  private static final int ROWS = FAILURES.length + 2;

  /**
   * The row of writes that the client sends again at once, as it does when it first writes to a new
   * keyspace. Like a redirect, they are no failure of the application's call.
   */
  private static final int RESENT = 2 + ErrorCode.SESSION_EXPIRED.ordinal();

  /** The first bucket that a value may fall into, indexed by the value's bit length. */
  private static final byte[] FIRST_BUCKET = new byte[Long.SIZE + 1];

  static {
    for (int bits = 0; bits <= Long.SIZE; bits++) {
      long min = bits == 0 ? 0 : 1L << (bits - 1);
      byte bucket = 0;
      while (bucket < BOUND_NANOS.length && (min < 0 || BOUND_NANOS[bucket] < min)) {
        bucket++;
      }
      FIRST_BUCKET[bits] = bucket;
    }
  }

  private final AtomicLongArray[] stripes = new AtomicLongArray[STRIPES];

  RequestHistograms() {
    for (int i = 0; i < STRIPES; i++) {
      stripes[i] = new AtomicLongArray(KINDS.length * ROWS * CELLS);
    }
  }

  void ended(RequestKind kind, @Nullable ErrorCode failure, long queuedNanos, long nanos) {
    AtomicLongArray cells = stripes[(int) Thread.currentThread().threadId() & (STRIPES - 1)];
    int queue = kind.ordinal() * ROWS;
    add(cells, queue, queuedNanos);
    add(cells, queue + (failure == null ? 1 : 2 + failure.ordinal()), nanos);
  }

  private static void add(AtomicLongArray cells, int row, long nanos) {
    int bucket = FIRST_BUCKET[Long.SIZE - Long.numberOfLeadingZeros(nanos)];
    while (bucket < BOUND_NANOS.length && BOUND_NANOS[bucket] < nanos) {
      bucket++;
    }
    cells.getAndIncrement(row * CELLS + bucket);
    cells.getAndAdd(row * CELLS + SUM, nanos);
  }

  /** Returns the totals of data requests, including the counts that {@code others} keeps. */
  RequestTotals totals(NodeMetrics others) {
    long reads = others.readsTogether();
    long writes = others.writesTogether();
    long failures = others.refused();
    long[] buckets = new long[BOUND_NANOS.length + 1];
    for (RequestKind kind : KINDS) {
      for (int outcome = 1; kind.isDataRequest() && outcome < ROWS; outcome++) {
        if (outcome == RESENT) {
          continue;
        }
        long count = 0;
        for (int bucket = 0; bucket < buckets.length; bucket++) {
          long inBucket = sum(kind.ordinal() * ROWS + outcome, bucket);
          buckets[bucket] += inBucket;
          count += inBucket;
        }
        // The keys of a getAll have been counted instead, because it may be many gets.
        reads += RequestKind.READS.contains(kind) && kind != RequestKind.GET_ALL ? count : 0;
        writes += RequestKind.WRITES.contains(kind) ? count : 0;
        failures += outcome > 1 ? count : 0;
      }
    }
    return new RequestTotals(reads, writes, failures, Arrays.stream(buckets).boxed().toList());
  }

  @Override
  public MetricSnapshots collect() {
    HistogramSnapshot.Builder queue =
        HistogramSnapshot.builder()
            .name("quoin_server_queue_seconds")
            .help("Time that requests waited for a thread");
    HistogramSnapshot.Builder requests =
        HistogramSnapshot.builder()
            .name("quoin_server_requests_seconds")
            .help("Request latency, from arrival to the last response");
    for (RequestKind kind : KINDS) {
      int row = kind.ordinal() * ROWS;
      queue.dataPoint(point(row, Labels.of("kind", kind.label())));
      requests.dataPoint(point(row + 1, labels(kind, "ok")));
      for (ErrorCode failure : FAILURES) {
        int failed = row + 2 + failure.ordinal();
        if (hasAny(failed)) {
          requests.dataPoint(point(failed, labels(kind, failure.name().toLowerCase(Locale.ROOT))));
        }
      }
    }
    return MetricSnapshots.of(queue.build(), requests.build());
  }

  private static Labels labels(RequestKind kind, String outcome) {
    return Labels.of("kind", kind.label(), "outcome", outcome);
  }

  private boolean hasAny(int row) {
    for (int bucket = 0; bucket < SUM; bucket++) {
      if (sum(row, bucket) > 0) {
        return true;
      }
    }
    return false;
  }

  private HistogramSnapshot.HistogramDataPointSnapshot point(int row, Labels labels) {
    ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
    for (int bucket = 0; bucket < SUM; bucket++) {
      double bound =
          bucket < BOUND_NANOS.length ? BOUND_NANOS[bucket] / 1e9 : Double.POSITIVE_INFINITY;
      buckets.bucket(bound, sum(row, bucket));
    }
    return HistogramSnapshot.HistogramDataPointSnapshot.builder()
        .classicHistogramBuckets(buckets.build())
        .sum(sum(row, SUM) / 1e9)
        .labels(labels)
        .build();
  }

  private long sum(int row, int cell) {
    long sum = 0;
    for (AtomicLongArray stripe : stripes) {
      sum += stripe.get(row * CELLS + cell);
    }
    return sum;
  }
}
