package dev.quoin.kv.bench.load;

import dev.quoin.kv.spi.runtime.Clock;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * An open-loop load, which sends requests for random keys on schedule, regardless of earlier
 * responses. Latency is measured from the scheduled time, so it includes any delay in sending.
 *
 * <p>A request that is due while {@code limit} requests are in flight is counted as dropped.
 * Requests due before {@code fromNanos} are warm-up and are not counted. One thread sends the
 * requests; responses may arrive on any thread.
 */
public final class OpenLoad implements Pacer.Target {
  private static final long MAX_LATENCY_NANOS = 60_000_000_000L;
  private static final long TIMEOUT_NANOS = 30_000_000_000L;

  private final Caller caller;
  private final int keys;
  private final Clock clock;
  private final int limit;
  private final long fromNanos;
  private final SplittableRandom random;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final ConcurrentHistogram accepted = histogram();
  private final ConcurrentHistogram refused = histogram();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicReference<@Nullable String> firstProblem = new AtomicReference<>();

  // Accessed only by the sending thread.
  private long dropped;

  /** Creates a load over the first {@code keys} keys. The seed determines their order. */
  public OpenLoad(Caller caller, int keys, Clock clock, int limit, long fromNanos, long seed) {
    this.caller = caller;
    this.keys = keys;
    this.clock = clock;
    this.limit = limit;
    this.fromNanos = fromNanos;
    this.random = new SplittableRandom(seed);
  }

  private static ConcurrentHistogram histogram() {
    return new ConcurrentHistogram(MAX_LATENCY_NANOS, 3);
  }

  @Override
  public void due(long dueNanos) {
    boolean counted = dueNanos - fromNanos >= 0;
    if (inFlight.get() >= limit) {
      dropped += counted ? 1 : 0;
      return;
    }
    inFlight.incrementAndGet();
    caller.call(random.nextInt(keys), new PendingRequest(dueNanos, counted));
  }

  private static long clamp(long nanos) {
    return Math.max(0, Math.min(nanos, MAX_LATENCY_NANOS));
  }

  /** Returns the number of requests that await a response. */
  public int inFlight() {
    return inFlight.get();
  }

  /** Returns the latencies of successful requests. */
  public Histogram accepted() {
    return accepted;
  }

  /** Returns the latencies of requests rejected with {@code OVERLOADED}. */
  public Histogram refused() {
    return refused;
  }

  /** Returns the number of requests that failed with an error other than {@code OVERLOADED}. */
  public long failed() {
    return failed.get();
  }

  /** Returns the first error other than {@code OVERLOADED}, or null. */
  public @Nullable String firstProblem() {
    return firstProblem.get();
  }

  /** Returns the number of requests not sent because too many were in flight. */
  public long dropped() {
    return dropped;
  }

  /** Waits up to 30 seconds for all in-flight requests to complete. */
  public void awaitResponses() throws IOException, InterruptedException {
    long began = clock.nanos();
    while (inFlight() > 0) {
      if (clock.nanos() - began > TIMEOUT_NANOS) {
        throw new IOException(inFlight() + " requests got no response within 30 s");
      }
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }

  /** The callback of one in-flight request. */
  private final class PendingRequest implements Caller.Callback {
    private final long dueNanos;
    private final boolean counted;

    PendingRequest(long dueNanos, boolean counted) {
      this.dueNanos = dueNanos;
      this.counted = counted;
    }

    @Override
    public void accepted() {
      record(accepted);
    }

    @Override
    public void refused() {
      record(refused);
    }

    @Override
    public void failed(String problem) {
      if (counted) {
        failed.incrementAndGet();
      }
      firstProblem.compareAndSet(null, problem);
      inFlight.decrementAndGet();
    }

    private void record(ConcurrentHistogram latencies) {
      if (counted) {
        latencies.recordValue(clamp(clock.nanos() - dueNanos));
      }
      inFlight.decrementAndGet();
    }
  }
}
