package dev.quoin.kv.nearcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Keeps recently read entries of a keyspace in this process. A read is never older than what the
 * same {@link Kv} has written, read or watched, and sees any other write at most {@code
 * maxStaleness} after it has returned. That holds during a partition too: reads go to the store
 * while freshness cannot be confirmed.
 *
 * <pre>{@code
 * try (NearCache<String, Product> near = NearCache.of(products, 10_000, Duration.ofSeconds(1))) {
 *   near.get("apple");
 *   products.put("apple", cheaper); // invalidates the cached entry
 * }
 * }</pre>
 *
 * <p>Absent keys are cached too. An entry is not served after its expiry, and one that a lease owns
 * is never cached. On an embedded store, in an eventual pool, and on nodes that have not been
 * upgraded, every read goes to the store.
 *
 * <p>Thread-safe. Create one for each keyspace, share it, and close it before its {@code Kv}.
 *
 * <p>Reads also go to the store while any shard of the keyspace is unavailable, and while the
 * keyspace does not exist. The cache is cleared after a split, a restore, a drop of the keyspace,
 * or more changes than the nodes retain or a poll can list.
 *
 * <p>A write that is {@code IN_DOUBT} and takes effect later is seen within {@code maxStaleness}. A
 * revoked permission ends hits within that time plus one second. With a prefix grant, only that
 * prefix is cached.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class NearCache<K, V> implements AutoCloseable {
  private static final Duration MIN_STALENESS = Duration.ofMillis(100);

  private final TypedKeyspace<K, V> keyspace;
  private final boolean sharesValues;
  private final Slots slots;
  private final @Nullable Revalidator revalidator;
  private final long timeoutNanos;
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  private NearCache(
      TypedKeyspace<K, V> keyspace, long maxEntries, Duration maxStaleness, boolean sharesValues) {
    if (maxEntries < 1) {
      throw new IllegalArgumentException("maxEntries: " + maxEntries + " (expected: > 0)");
    } else if (maxStaleness.compareTo(MIN_STALENESS) < 0) {
      throw new IllegalArgumentException(
          "maxStaleness: " + maxStaleness + " (expected: >= 100 ms)");
    }
    this.keyspace = keyspace;
    this.sharesValues = sharesValues;
    this.slots = new Slots(keyspace.keyspace().name(), maxEntries, CacheBudget.PROCESS);
    Store store = Store.of(keyspace.keyspace());
    this.revalidator =
        store != null && store.isRemote() ? Revalidator.start(store, slots, maxStaleness) : null;
    this.timeoutNanos = Arguments.nanos(keyspace.keyspace().timeout());
  }

  /**
   * Creates a cache that decodes a new value for each read. This does no I/O.
   *
   * @param keyspace a keyspace that comes directly from a {@link Kv}; a decorated one is not cached
   * @param maxEntries the number of entries to keep. They also take at most 1/16 of the heap, and
   *     those of all near caches together a quarter of the process's spare memory budget
   * @param maxStaleness at least 100 ms, and several times the round trip to the store
   * @throws IllegalArgumentException if a limit is out of range
   */
  public static <K, V> NearCache<K, V> of(
      TypedKeyspace<K, V> keyspace, long maxEntries, Duration maxStaleness) {
    return new NearCache<>(keyspace, maxEntries, maxStaleness, false);
  }

  /**
   * Like {@link #of}, but decodes an entry once and returns the same objects to all readers, who
   * must not modify them. The decoded objects do not count against the limit on the heap.
   */
  public static <K, V> NearCache<K, V> ofImmutable(
      TypedKeyspace<K, V> keyspace, long maxEntries, Duration maxStaleness) {
    return new NearCache<>(keyspace, maxEntries, maxStaleness, true);
  }

  /**
   * Returns the entry for a key, or empty if it is absent.
   *
   * @throws KvException as {@link TypedKeyspace#get} does, if the read goes to the store
   */
  public Optional<TypedEntry<K, V>> get(K key) {
    Bytes bytes = keyspace.encodeKey(key);
    Revalidator remote = revalidator;
    long now = remote == null ? 0 : remote.clock().nanos();
    boolean isConfirmed = remote != null && remote.isConfirmed(now);
    Slots.Slot slot = count(isConfirmed ? slots.find(bytes, now) : null);
    if (slot != null) {
      return decode(slot);
    } else if (remote == null || !isConfirmed || !remote.covers(bytes)) {
      return keyspace.get(key);
    }
    Load load = new Load(remote, bytes);
    return load.end(remote.store().execute(load.request(), timeoutNanos));
  }

  /** Like {@link #get}, without blocking. A hit returns a completed future. */
  public CompletableFuture<Optional<TypedEntry<K, V>>> getAsync(K key) {
    Bytes bytes = keyspace.encodeKey(key);
    Revalidator remote = revalidator;
    long now = remote == null ? 0 : remote.clock().nanos();
    boolean isConfirmed = remote != null && remote.isConfirmed(now);
    Slots.Slot slot = count(isConfirmed ? slots.find(bytes, now) : null);
    if (slot != null) {
      try {
        return CompletableFuture.completedFuture(decode(slot));
      } catch (RuntimeException e) {
        return CompletableFuture.failedFuture(e);
      }
    } else if (remote == null || !isConfirmed || !remote.covers(bytes)) {
      return keyspace.async().get(key);
    }
    Load load = new Load(remote, bytes);
    return Futures.unwrapping(
        remote
            .store()
            .submit(load.request(), timeoutNanos, Decoders.RESPONSE)
            .thenApply(load::end));
  }

  private Slots.@Nullable Slot count(Slots.@Nullable Slot slot) {
    (slot == null ? misses : hits).increment();
    return slot;
  }

  @SuppressWarnings("unchecked") // Only this method sets the field.
  private Optional<TypedEntry<K, V>> decode(Slots.Slot slot) {
    Object shared = slot.decoded;
    if (shared != null) {
      return (Optional<TypedEntry<K, V>>) shared;
    }
    Optional<TypedEntry<K, V>> decoded = Optional.ofNullable(slot.entry).map(keyspace::decode);
    if (sharesValues) {
      slot.decoded = decoded;
    }
    return decoded;
  }

  /** A read that fills the cache, unless an invalidation overtakes it. */
  private final class Load {
    private final Bytes key;
    private final Slots.Slot placeholder;
    private final long sentNanos;
    private final boolean isCovered;

    Load(Revalidator remote, Bytes key) {
      this.key = Bytes.copyOf(key.asByteBuffer());
      this.placeholder = slots.reserve(this.key);
      // Checked again, because a change of the covered keys clears only the existing placeholders.
      this.isCovered = remote.covers(key);
      this.sentNanos = remote.clock().nanos();
    }

    Request request() {
      return new Request.Load(slots.keyspace(), key);
    }

    Optional<TypedEntry<K, V>> end(Response response) {
      Slots.Slot slot = Slots.Slot.of(key, (Response.Loaded) response, sentNanos);
      if (isCovered) {
        slots.fill(key, placeholder, slot);
      }
      return decode(slot);
    }
  }

  /** Returns how many reads this cache has served. */
  public long hits() {
    return hits.sum();
  }

  /** Returns how many reads have gone to the store. */
  public long misses() {
    return misses.sum();
  }

  /** Returns the approximate number of cached keys. */
  public long size() {
    return slots.size();
  }

  Slots slots() {
    return slots;
  }

  /** Stops the polling and frees the entries. Later reads go to the store. Idempotent. */
  @Override
  public void close() {
    if (revalidator != null) {
      revalidator.close();
    }
  }
}
