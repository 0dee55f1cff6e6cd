package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.nearcache.NearCache;
import dev.quoin.kv.spi.internal.Units;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** The near caches of one manager, one for each keyspace. Thread-safe. */
final class NearCaches implements AutoCloseable {
  static final String MAX_STALENESS = "quoin.near-max-staleness";
  static final String MAX_ENTRIES = "quoin.near-max-entries";

  private static final Duration MIN_STALENESS = Duration.ofMillis(100);

  private final @Nullable Duration maxStaleness;
  private final long maxEntries;
  private final Map<String, Reader> readers = new ConcurrentHashMap<>();

  NearCaches(Settings settings) {
    String staleness = settings.get(MAX_STALENESS);
    String entries = Objects.requireNonNullElse(settings.get(MAX_ENTRIES), "10000").strip();
    this.maxStaleness = staleness == null ? null : Units.duration(staleness, ChronoUnit.SECONDS);
    if (staleness != null && (maxStaleness == null || maxStaleness.compareTo(MIN_STALENESS) < 0)) {
      throw new CacheException(
          "%s: %s (expected: a duration of at least 100ms)".formatted(MAX_STALENESS, staleness));
    } else if (!entries.matches("[1-9][0-9]{0,17}")) {
      throw new CacheException(
          "%s: %s (expected: a positive number)".formatted(MAX_ENTRIES, entries));
    }
    this.maxEntries = Long.parseLong(entries);
    if (staleness != null
        && NearCaches.class.getResource("/dev/quoin/kv/nearcache/NearCache.class") == null) {
      throw new CacheException(
          MAX_STALENESS + " needs a near cache; add the dependency dev.quoin:kv-near-cache");
    }
  }

  /** Returns the reader of a cache's entries, or null if its reads must go to the store. */
  @Nullable Function<Bytes, Optional<Entry>> reader(String cache, Keyspace keyspace) {
    Duration bound = maxStaleness;
    return bound == null || BoundedCaches.isTimestamps(cache)
        ? null
        : readers.computeIfAbsent(keyspace.name(), name -> new Reader(keyspace, maxEntries, bound));
  }

  @Override
  public void close() {
    readers.values().forEach(Reader::close);
  }

  /** A class of its own, so that only its use needs the optional module. */
  private static final class Reader implements Function<Bytes, Optional<Entry>> {
    private final NearCache<Bytes, Bytes> cache;

    Reader(Keyspace keyspace, long maxEntries, Duration maxStaleness) {
      this.cache =
          NearCache.ofImmutable(
              keyspace.typed(Codec.bytes(), Codec.bytes()), maxEntries, maxStaleness);
    }

    @Override
    public Optional<Entry> apply(Bytes id) {
      return cache.get(id).map(entry -> new Entry(id, entry.value(), entry.version()));
    }

    void close() {
      cache.close();
    }
  }
}
