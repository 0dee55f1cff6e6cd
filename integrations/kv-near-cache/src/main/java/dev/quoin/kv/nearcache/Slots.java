package dev.quoin.kv.nearcache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy;
import com.github.benmanes.caffeine.cache.RemovalCause;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The cached results of one keyspace. A load first reserves its key with a placeholder, and fills
 * it only if no invalidation has removed that meanwhile. An ordered index of the keys makes the
 * cost of a range proportional to the cached keys within it. Thread-safe.
 */
final class Slots {
  /** The approximate size of the objects around a key and its value. */
  private static final int OVERHEAD_BYTES = 300;

  /** The result of a load, or a placeholder. Compared by identity. */
  static final class Slot {
    /** A hundred years, beyond which a deadline in nanoseconds could overflow. */
    private static final long MAX_LIFETIME_MILLIS = Duration.ofDays(36_500).toMillis();

    final @Nullable Entry entry;
    private final boolean isFilled;
    private final boolean expires;
    private final long endNanos;
    volatile @Nullable Object decoded;

    /** The first state that a call has found since a placeholder was made; guarded by this. */
    private @Nullable Version seen;

    private boolean hasSeen;

    private Slot(@Nullable Entry entry, boolean isFilled, boolean expires, long endNanos) {
      this.entry = entry;
      this.isFilled = isFilled;
      this.expires = expires;
      this.endNanos = endNanos;
    }

    /**
     * Returns whether the key may have a version, or be absent for null. A placeholder requires all
     * calls to agree. They include its own loads, so none fills it with a result that another call
     * contradicts.
     */
    private boolean allows(@Nullable Version version) {
      if (isFilled) {
        return Objects.equals(entry == null ? null : entry.version(), version);
      }
      synchronized (this) {
        seen = hasSeen ? seen : version;
        hasSeen = true;
        return Objects.equals(seen, version);
      }
    }

    /** Counts the lifetime from when the request was sent, so that it ends early, not late. */
    static Slot of(Bytes key, Response.Loaded loaded, long sentNanos) {
      Entry entry = loaded.entry();
      long millis = loaded.lifetimeMillis();
      return new Slot(
          // The value may be a view of a whole receive buffer.
          entry == null
              ? null
              : new Entry(key, Bytes.copyOf(entry.value().asByteBuffer()), entry.version()),
          millis > 0,
          millis < MAX_LIFETIME_MILLIS,
          sentNanos + TimeUnit.MILLISECONDS.toNanos(Math.min(millis, MAX_LIFETIME_MILLIS)));
    }
  }

  private final String keyspace;
  private final Cache<Bytes, Slot> cache;

  /** The keys of the cache. Changed only while the cache has locked the key. */
  private final NavigableSet<Bytes> keys = new ConcurrentSkipListSet<>();

  private final LongAdder fills = new LongAdder();
  private final LongAdder evictions = new LongAdder();
  private final CacheBudget.Account account;
  private volatile boolean hasEvicted;

  Slots(String keyspace, long maxEntries, CacheBudget budget) {
    this.keyspace = keyspace;
    // A minimum weight lets one limit bound both the number of entries and their size.
    long heapBytes = Share.ONE_NEAR_CACHE.ofHeap();
    long minWeight = Math.max(1, heapBytes / maxEntries);
    this.cache =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(Math.min(maxEntries, heapBytes) * minWeight)
            .<Bytes, Slot>weigher((key, slot) -> (int) Math.max(minWeight, bytes(key, slot)))
            .evictionListener((key, slot, cause) -> {
              keys.remove(key);
              evictions.increment();
              hasEvicted = true;
            })
            .removalListener(this::removed)
            .build();
    this.account = budget.open(this);
  }

  private void removed(@Nullable Bytes key, @Nullable Slot slot, RemovalCause cause) {
    account.add(-bytes(Objects.requireNonNull(key), Objects.requireNonNull(slot)));
  }

  /** Evicts at least a fraction of the entries' weight, beginning with the least valuable. */
  void evict(double fraction) {
    Policy.Eviction<Bytes, Slot> eviction = cache.policy().eviction().orElseThrow();
    long maximum = eviction.getMaximum();
    cache.cleanUp();
    try {
      eviction.setMaximum((long) (eviction.weightedSize().orElseThrow() * (1 - fraction)));
      cache.cleanUp();
    } finally {
      eviction.setMaximum(maximum);
    }
  }

  private static long bytes(Bytes key, Slot slot) {
    return (long) OVERHEAD_BYTES
        + key.length()
        + (slot.entry == null ? 0 : slot.entry.value().length());
  }

  String keyspace() {
    return keyspace;
  }

  /** Returns the cached result, or null. */
  @Nullable Slot find(Bytes key, long nowNanos) {
    // Recording a read costs half as much as the lookup, so until the cache is full, the hashed
    // time picks one in 16. From then on, a sample would favor cold keys, whose loads all count.
    boolean isRecorded = hasEvicted || (nowNanos * 0x9E3779B97F4A7C15L) >>> 60 == 0;
    if (isRecorded) {
      account.recordUse();
    }
    Slot slot = isRecorded ? cache.getIfPresent(key) : cache.policy().getIfPresentQuietly(key);
    return slot != null && slot.isFilled && (!slot.expires || nowNanos - slot.endNanos < 0)
        ? slot
        : null;
  }

  /** Returns the key's placeholder. Concurrent loads share one, because all have begun after it. */
  Slot reserve(Bytes key) {
    Slot fresh = new Slot(null, false, false, 0);
    Slot placeholder =
        cache
            .asMap()
            .compute(
                key,
                (same, old) -> {
                  keys.add(key);
                  return old != null && !old.isFilled ? old : fresh;
                });
    if (fresh.equals(placeholder)) {
      account.charge(bytes(key, fresh));
    }
    return Objects.requireNonNull(placeholder);
  }

  void fill(Bytes key, Slot placeholder, Slot slot) {
    if (!slot.isFilled) {
      removeIf(key, placeholder::equals);
    } else if (cache.asMap().replace(key, placeholder, slot)) {
      fills.increment();
      account.charge(bytes(key, slot));
    }
  }

  void invalidate(Bytes key) {
    removeIf(key, slot -> true);
  }

  void invalidate(KeyRange range) {
    keysIn(range).forEach(this::invalidate);
  }

  private void removeIf(Bytes key, Predicate<Slot> condition) {
    cache
        .asMap()
        .computeIfPresent(
            key,
            (same, slot) -> {
              if (!condition.test(slot)) {
                return slot;
              }
              keys.remove(key);
              return null;
            });
  }

  /** Invalidates a key unless its slot agrees with a version, or with its absence for null. */
  void observe(Bytes key, @Nullable Version version) {
    Slot slot = cache.policy().getIfPresentQuietly(key);
    if (slot != null && !slot.allows(version)) {
      invalidate(key);
    }
  }

  /** Returns whether a key is cached with an entry. */
  boolean hasEntry(Bytes key) {
    Slot slot = cache.policy().getIfPresentQuietly(key);
    return slot != null && slot.entry != null;
  }

  /** Returns a view of the keys in a range that are cached or being loaded. */
  NavigableSet<Bytes> keysIn(KeyRange range) {
    if (range.isEmpty()) {
      return Collections.emptyNavigableSet();
    }
    Bytes from = range.from();
    Bytes to = range.to();
    NavigableSet<Bytes> tail = from == null ? keys : keys.tailSet(from, true);
    return to == null ? tail : tail.headSet(to, false);
  }

  long size() {
    return cache.estimatedSize();
  }

  long fills() {
    return fills.sum();
  }

  long evictions() {
    return evictions.sum();
  }
}
