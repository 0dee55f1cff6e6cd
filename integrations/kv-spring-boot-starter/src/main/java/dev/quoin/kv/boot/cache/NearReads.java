package dev.quoin.kv.boot.cache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.nearcache.NearCache;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The reads of a manager's caches through a near cache. Loaded only if that is enabled. */
record NearReads(NearCache<Bytes, Bytes> cache) implements CacheEntries.Reads {
  static CacheEntries.Reads open(Keyspace keyspace, long maxEntries, Duration maxStaleness) {
    return new NearReads(
        NearCache.ofImmutable(
            keyspace.typed(Codec.bytes(), Codec.bytes()), maxEntries, maxStaleness));
  }

  private static Optional<Entry> untyped(Optional<TypedEntry<Bytes, Bytes>> found) {
    return found.map(entry -> new Entry(entry.key(), entry.value(), entry.version()));
  }

  @Override
  public Optional<Entry> get(Bytes id) {
    return untyped(cache.get(id));
  }

  @Override
  public CompletableFuture<Optional<Entry>> getAsync(Bytes id) {
    return cache.getAsync(id).thenApply(NearReads::untyped);
  }

  @Override
  public Object nearCache() {
    return cache;
  }

  @Override
  public void close() {
    cache.close();
  }
}
