package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * The latencies of a {@link Mix}: for reads, for writes, and for each interval of its time. The
 * number of intervals is bounded, so a long run needs no more memory than a short one.
 */
final class Latencies {
  private static final int DIGITS = 2;
  private static final int MIN_INTERVALS = 10;
  private static final int MAX_INTERVALS = 120;
  private static final double INTERVALS_PER_SECOND = 10;

  private final Histogram reads = new Histogram(DIGITS);
  private final Histogram writes = new Histogram(DIGITS);
  private final Histogram[] intervals;
  private final long intervalNanos;

  Latencies(double seconds) {
    int count =
        Math.clamp(Math.round(seconds * INTERVALS_PER_SECOND), MIN_INTERVALS, MAX_INTERVALS);
    intervalNanos = (long) (seconds * 1e9 / count);
    intervals = new Histogram[count];
    Arrays.setAll(intervals, _ -> new Histogram(DIGITS));
  }

  /** Collects the calls of one thread, and passes them on once in each interval. */
  final class Recorder {
    private final Histogram ownReads = new Histogram(DIGITS);
    private final Histogram ownWrites = new Histogram(DIGITS);
    private long interval;

    /** Records a call that ended {@code elapsedNanos} after the workload began. */
    void record(boolean isWrite, long elapsedNanos, long latencyNanos) {
      if (elapsedNanos / intervalNanos != interval) {
        flush();
        interval = elapsedNanos / intervalNanos;
      }
      (isWrite ? ownWrites : ownReads).recordValue(latencyNanos);
    }

    void flush() {
      add(interval, ownReads, ownWrites);
      ownReads.reset();
      ownWrites.reset();
    }
  }

  private synchronized void add(long interval, Histogram moreReads, Histogram moreWrites) {
    reads.add(moreReads);
    writes.add(moreWrites);
    if (interval < intervals.length) {
      intervals[(int) interval].add(moreReads);
      intervals[(int) interval].add(moreWrites);
    }
  }

  /** Adds the percentiles of reads and of writes to a result. */
  synchronized Result addTo(Result result) {
    return result
        .with(Metric.READ_P50, Result.micros(reads, 50))
        .with(Metric.READ_P99, Result.micros(reads, 99))
        .with(Metric.READ_P999, Result.micros(reads, 99.9))
        .with(Metric.READ_MAX, Result.micros(reads, 100))
        .with(Metric.WRITE_P50, Result.micros(writes, 50))
        .with(Metric.WRITE_P99, Result.micros(writes, 99))
        .with(Metric.WRITE_P999, Result.micros(writes, 99.9))
        .with(Metric.WRITE_MAX, Result.micros(writes, 100));
  }

  /**
   * Returns the throughput and the p99 of the calls that ended in each interval.
   *
   * @param measuredShare the share of the time that did not go into preparing and verifying
   */
  synchronized List<Result> timeline(double measuredShare) {
    double seconds = intervalNanos / 1e9;
    List<Result> points = new ArrayList<>();
    for (Histogram calls : intervals) {
      points.add(
          Result.EMPTY
              .with(Metric.ELAPSED, (points.size() + 1) * seconds)
              .with(Metric.RATE, (double) calls.getTotalCount() / seconds / measuredShare)
              .with(Metric.P99, Result.micros(calls, 99)));
    }
    return points;
  }
}
