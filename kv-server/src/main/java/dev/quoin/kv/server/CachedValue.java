package dev.quoin.kv.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Briefly caches an expensive value, so that all gauges of one scrape share it. Thread-safe. */
final class CachedValue<T> {
  private static final long TTL_NANOS = 200_000_000;

  private final Supplier<T> source;

  @GuardedBy("this")
  private @Nullable T value;

  @GuardedBy("this")
  private long readNanos;

  CachedValue(Supplier<T> source) {
    this.source = source;
  }

  synchronized T get() {
    long now = System.nanoTime();
    T cached = value;
    if (cached == null || now - readNanos > TTL_NANOS) {
      cached = source.get();
      value = cached;
      readNanos = now;
    }
    return cached;
  }
}
