package dev.quoin.kv.bench.load;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * A closed loop on some connections: each sends {@code pipeline} requests at once, waits for all
 * the answers, and sends the next. Goes by random keys until it is stopped, or by every key once.
 * Thread-safe.
 */
public final class Load {
  private static final long LONGEST_NANOS = 60_000_000_000L;

  private final Payload payload;
  private final Operation operation;
  private final int pipeline;
  private final boolean once;
  private final boolean single;
  private final AtomicLong taken = new AtomicLong();
  private final AtomicLong ordinal = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();
  private volatile long errorsAtCut;
  private final AtomicReference<@Nullable String> firstProblem = new AtomicReference<>();
  private volatile ConcurrentHistogram latencies = histogram();
  private volatile boolean stopped;

  private Load(Payload payload, Operation operation, int pipeline, boolean once, boolean single) {
    this.payload = payload;
    this.operation = operation;
    this.pipeline = pipeline;
    this.once = once;
    this.single = single;
  }

  /** Returns a load that goes on until it is stopped. */
  static Load endless(Payload payload, Operation operation, int pipeline) {
    return new Load(payload, operation, pipeline, false, false);
  }

  /** Returns a load that writes every key once. */
  static Load filling(Payload payload, int pipeline) {
    return new Load(payload, Operation.SET, pipeline, true, false);
  }

  /** Returns a load of one request by each connection. */
  static Load single(Payload payload, Operation operation) {
    return new Load(payload, operation, 1, false, true);
  }

  private static ConcurrentHistogram histogram() {
    return new ConcurrentHistogram(LONGEST_NANOS, 3);
  }

  /** Returns the keys and values. */
  public Payload payload() {
    return payload;
  }

  /** Returns what is asked. */
  public Operation operation() {
    return operation;
  }

  /** Returns whether each connection sends one batch only. */
  boolean isSingle() {
    return single;
  }

  void stop() {
    stopped = true;
  }

  /** Returns how many requests a connection is to send now: 0 if this load is over. */
  int take() {
    if (stopped) {
      return 0;
    }
    if (!once) {
      return pipeline;
    }
    long before = taken.getAndAdd(pipeline);
    return (int) Math.max(0, Math.min(pipeline, payload.keyCount() - before));
  }

  /** Returns the key of the next request. */
  public int nextKey() {
    return once
        ? (int) (ordinal.getAndIncrement() % payload.keyCount())
        : ThreadLocalRandom.current().nextInt(payload.keyCount());
  }

  /**
   * Is told the end of one request.
   *
   * @param sentNanos when its batch was sent
   * @param problem why it failed, or null
   */
  void ended(long sentNanos, @Nullable String problem) {
    if (problem == null) {
      long nanos = System.nanoTime() - sentNanos;
      latencies.recordValue(Math.max(0, Math.min(nanos, LONGEST_NANOS)));
    } else {
      errors.incrementAndGet();
      firstProblem.compareAndSet(null, problem);
    }
  }

  /** Returns the latencies since the last time this was asked. */
  Histogram cut() {
    Histogram before = latencies;
    latencies = histogram();
    errorsAtCut = errors();
    return before;
  }

  /** Returns whether there was an answer since the last time the latencies were asked for. */
  boolean isAnswered() {
    return latencies.getTotalCount() > 0 || errors() > errorsAtCut;
  }

  /** Returns how many requests have failed, those of the warm-up included. */
  long errors() {
    return errors.get();
  }

  @Nullable String firstProblem() {
    return firstProblem.get();
  }
}
