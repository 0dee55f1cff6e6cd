package dev.quoin.kv.boot.cache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.api.internal.DurableCalls;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.kv.StoreKeyspace;
import dev.quoin.kv.opener.ConflictWarning;
import dev.quoin.kv.opener.Prefixes;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The encoded entries of one cache, and what happens when the store is slow or fails. Thread-safe.
 *
 * <p>A change blocks until the store has it, so that other processes see it and the caller learns
 * of a failure. On an event loop it goes to the {@link Backlog} instead, as does the eviction that
 * a failed change still owes.
 */
final class CacheEntries {
  /**
   * What the caches of a manager share.
   *
   * @param limited the same keyspace, with the short timeout for reading or writing one entry
   */
  record Store(Keyspace keyspace, Keyspace limited, Reads reads, boolean fallback) {}

  /** The reads that a near cache may serve. */
  interface Reads {
    Optional<Entry> get(Bytes id);

    CompletableFuture<Optional<Entry>> getAsync(Bytes id);

    default @Nullable Object nearCache() {
      return null;
    }

    default void close() {}
  }

  /** Reads that always go to the store. */
  record DirectReads(Keyspace keyspace) implements Reads {
    @Override
    public Optional<Entry> get(Bytes id) {
      return keyspace.get(id);
    }

    @Override
    public CompletableFuture<Optional<Entry>> getAsync(Bytes id) {
      return keyspace.async().get(id);
    }
  }

  /**
   * The result of a read.
   *
   * @param version the version of the entry, or null if there is none
   * @param isFromStore false if the store's state is unknown, so that no write can depend on it
   */
  record Found(@Nullable Bytes value, @Nullable Version version, boolean isFromStore) {
    private static final Found ABSENT = new Found(null, null, true);
    private static final Found UNKNOWN = new Found(null, null, false);

    private static Found of(Optional<Entry> entry) {
      return entry.map(found -> new Found(found.value(), found.version(), true)).orElse(ABSENT);
    }
  }

  private final Store store;
  private final Keyspace keyspace;
  private final Bytes prefix;
  private final Expiry expiry;
  private final SuppressedFailures failures;
  private final Backlog backlog;

  CacheEntries(Store store, Bytes prefix, Expiry expiry, SuppressedFailures failures) {
    this.store = store;
    this.keyspace = store.limited();
    this.prefix = prefix;
    this.expiry = expiry;
    this.failures = failures;
    this.backlog = new Backlog(new Background(), failures);
  }

  Found read(Bytes id) {
    Backlog.Change pending = backlog.find(id);
    if (pending != null) {
      return new Found(pending.value, null, false);
    }
    try {
      return Found.of(store.reads().get(id));
    } catch (KvException e) {
      fallBack(e);
      return Found.UNKNOWN;
    }
  }

  CompletableFuture<Found> readAsync(Bytes id) {
    Backlog.Change pending = backlog.find(id);
    if (pending != null) {
      return CompletableFuture.completedFuture(new Found(pending.value, null, false));
    }
    return store
        .reads()
        .getAsync(id)
        .handleAsync(
            (entry, failure) -> {
              if (failure == null) {
                return Found.of(entry);
              }
              fallBack(unwrap(failure));
              return Found.UNKNOWN;
            },
            Threads::handOff);
  }

  /** Writes a value, or deletes the entry for null. Returns whether it is known to have done so. */
  boolean write(Bytes id, @Nullable Bytes value) {
    if (Threads.isEventLoop()) {
      backlog.add(id, value);
      return false;
    }
    backlog.supersede(id, value);
    try {
      if (value == null) {
        return keyspace.delete(id);
      }
      keyspace.put(id, value, PutOptions.ALWAYS.expires(expiry));
      return true;
    } catch (KvException e) {
      if (value != null && doesNotFit(e)) {
        failures.notCached(e);
        write(id, null);
      } else {
        backlog.add(id, null);
        fallBack(e);
      }
      return false;
    }
  }

  /** Stores a loaded value, unless the key has changed since it was read. */
  void fill(Bytes id, Found read, Bytes value) {
    if (read.isFromStore() && backlog.find(id) == null) {
      try {
        replace(id, read, value);
      } catch (KvException e) {
        fillFailed(e);
      }
    }
  }

  CompletableFuture<?> fillAsync(Bytes id, Found read, Bytes value) {
    if (!read.isFromStore() || backlog.find(id) != null) {
      return CompletableFuture.completedFuture(false);
    }
    Version version = read.version();
    CompletableFuture<Optional<Version>> write =
        version == null
            ? keyspace.async().putIfAbsent(id, value, expiry)
            : keyspace.async().compareAndSet(id, version, value, expiry);
    return write.exceptionally(failure -> {
      fillFailed(unwrap(failure));
      return Optional.empty();
    });
  }

  private void fillFailed(KvException failure) {
    if (doesNotFit(failure)) {
      failures.notCached(failure);
    } else {
      fallBack(failure);
    }
  }

  /**
   * Atomically writes a value unless {@code decoder} finds one in the entry, which is then
   * returned. There is no fallback, because the caller relies on the result.
   */
  @Nullable Object writeIfAbsent(Bytes id, Bytes value, Function<Found, @Nullable Object> decoder) {
    if (backlog.find(id) != null) {
      // Fails at once during an outage, instead of waiting for the backlog.
      var _ = keyspace.get(id);
    }
    if (!backlog.await(() -> backlog.find(id) == null, keyspace.timeout())) {
      throw KvException.notApplied(
          ErrorCode.DEADLINE_EXCEEDED, "an earlier change of the key has not reached the store");
    }
    ConflictWarning conflicts = new ConflictWarning(Platform.system().clock(), keyspace);
    while (true) {
      Found found =
          Found.of(StoreKeyspace.durable(keyspace).getToWrite(id, DurableCalls.Ends.IF_PRESENT));
      Object existing = decoder.apply(found);
      if (existing != null || replace(id, found, value)) {
        return existing;
      }
      conflicts.recordConflict();
    }
  }

  private boolean replace(Bytes id, Found read, Bytes value) {
    Version version = read.version();
    Optional<Version> written =
        version == null
            ? keyspace.putIfAbsent(id, value, expiry)
            : keyspace.compareAndSet(id, version, value, expiry);
    return written.isPresent();
  }

  /** Deletes all entries, and returns whether there are known to have been any. */
  boolean clear() {
    if (Threads.isEventLoop()) {
      backlog.addClear();
      return false;
    }
    backlog.supersedeAll();
    try {
      return deleteAll();
    } catch (KvException e) {
      backlog.addClear();
      fallBack(e);
      return false;
    }
  }

  private boolean deleteAll() {
    // Notices an outage within the short timeout.
    var _ = keyspace.get(prefix);
    return Prefixes.delete(store.keyspace(), prefix) > 0;
  }

  /**
   * Waits until the backlog is empty or has failed once more, and returns whether the store has all
   * changes.
   */
  boolean flush() {
    long before = backlog.failedRounds();
    backlog.await(() -> backlog.failedRounds() > before || backlog.isEmpty(), keyspace.timeout());
    return backlog.isEmpty();
  }

  private static boolean doesNotFit(KvException failure) {
    return failure.code() == ErrorCode.TOO_LARGE || failure.code() == ErrorCode.NO_SPACE;
  }

  private void fallBack(KvException failure) {
    if (!store.fallback()) {
      throw failure;
    }
    failures.report("is bypassed, because the store failed", failure);
  }

  /** Returns the store's failure, and throws any other. */
  private static KvException unwrap(Throwable failure) {
    if (Futures.unwrap(failure) instanceof KvException known) {
      return known;
    }
    throw new CompletionException(Futures.unwrap(failure));
  }

  private final class Background implements Backlog.Target {
    @Override
    public CompletableFuture<?> write(Bytes id, @Nullable Bytes value) {
      if (value == null) {
        return delete(id);
      }
      return keyspace
          .async()
          .put(id, value, PutOptions.ALWAYS.expires(expiry))
          .thenApply(version -> true)
          .exceptionallyCompose(failure -> {
            if (!doesNotFit(unwrap(failure))) {
              return CompletableFuture.failedFuture(failure);
            }
            failures.notCached(unwrap(failure));
            return delete(id);
          });
    }

    private CompletableFuture<Boolean> delete(Bytes id) {
      return keyspace.async().delete(id);
    }

    @Override
    public boolean clear() {
      return deleteAll();
    }
  }
}
