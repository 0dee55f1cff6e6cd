package dev.quoin.kv.jcache;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import javax.cache.management.CacheStatisticsMXBean;

/** The operations of this process on a cache. They are counted only while that is enabled. */
final class Statistics implements CacheStatisticsMXBean {
  private final Clock clock = Platform.system().clock();
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final LongAdder puts = new LongAdder();
  private final LongAdder removals = new LongAdder();
  private final LongAdder getNanos = new LongAdder();
  private final LongAdder putNanos = new LongAdder();
  private final LongAdder removalNanos = new LongAdder();
  private volatile boolean isEnabled;

  void enable(boolean enabled) {
    isEnabled = enabled;
  }

  /** Returns the start time of an operation, to pass to the method that counts it. */
  long start() {
    return clock.nanos();
  }

  void get(boolean isHit, long start) {
    count(isHit ? hits : misses, getNanos, start);
  }

  void put(long start) {
    count(puts, putNanos, start);
  }

  void removal(long start) {
    count(removals, removalNanos, start);
  }

  private void count(LongAdder operations, LongAdder nanos, long start) {
    if (isEnabled) {
      operations.increment();
      nanos.add(clock.nanos() - start);
    }
  }

  private static float ratio(float total, long count) {
    return count == 0 ? 0 : total / (float) count;
  }

  @Override
  public void clear() {
    List.of(hits, misses, puts, removals, getNanos, putNanos, removalNanos)
        .forEach(LongAdder::reset);
  }

  @Override
  public long getCacheHits() {
    return hits.sum();
  }

  @Override
  public float getCacheHitPercentage() {
    return ratio(100 * hits.floatValue(), getCacheGets());
  }

  @Override
  public long getCacheMisses() {
    return misses.sum();
  }

  @Override
  public float getCacheMissPercentage() {
    return ratio(100 * misses.floatValue(), getCacheGets());
  }

  @Override
  public long getCacheGets() {
    return hits.sum() + misses.sum();
  }

  @Override
  public long getCachePuts() {
    return puts.sum();
  }

  @Override
  public long getCacheRemovals() {
    return removals.sum();
  }

  @Override
  public long getCacheEvictions() {
    return 0;
  }

  @Override
  public float getAverageGetTime() {
    return ratio(getNanos.floatValue() / 1_000, getCacheGets());
  }

  @Override
  public float getAveragePutTime() {
    return ratio(putNanos.floatValue() / 1_000, getCachePuts());
  }

  @Override
  public float getAverageRemoveTime() {
    return ratio(removalNanos.floatValue() / 1_000, getCacheRemovals());
  }
}
