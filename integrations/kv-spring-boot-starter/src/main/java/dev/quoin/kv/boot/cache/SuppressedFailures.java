package dev.quoin.kv.boot.cache;

import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.spi.runtime.Platform;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts and logs the failures that a cache does not throw. Thread-safe. */
final class SuppressedFailures {
  private static final Logger LOG = System.getLogger(QuoinCache.class.getName());
  private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  private final String cache;
  private final LongAdder count = new LongAdder();
  private final Map<String, Long> warnedNanos = new ConcurrentHashMap<>();

  SuppressedFailures(String cache) {
    this.cache = Escapes.of(cache);
  }

  long count() {
    return count.sum();
  }

  /** Warns at most once a minute of each {@code effect}, which must be a constant. */
  void report(String effect, Throwable cause) {
    count.increment();
    long now = Platform.system().clock().nanos();
    Long last = warnedNanos.putIfAbsent(effect, now);
    if (last == null
        || (now - last >= WARNING_INTERVAL_NANOS && warnedNanos.replace(effect, last, now))) {
      LOG.log(
          Level.WARNING,
          "Cache " + cache + " " + effect + ": " + Escapes.of(String.valueOf(cause)));
    }
    LOG.log(Level.DEBUG, () -> "Cache " + cache + " " + effect, cause);
  }

  void notCached(Throwable cause) {
    report("cannot store a value, so it is not cached", cause);
  }
}
