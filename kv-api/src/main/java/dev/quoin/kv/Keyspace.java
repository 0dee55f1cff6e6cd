package dev.quoin.kv;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A named, sorted map from byte-string keys to byte-string values, obtained from {@link
 * Kv#keyspace}. Its methods block; {@link #async} returns a non-blocking view.
 *
 * <pre>{@code
 * Keyspace users = kv.keyspace("users");
 * users.put(utf8("user:1"), utf8("Alice"));
 * Entry entry = users.get(utf8("user:1")).orElseThrow();
 * users.compareAndSet(entry.key(), entry.version(), utf8("Alicia"));
 * }</pre>
 *
 * <p><b>Limits.</b> A key has 1 to 480 bytes by default, and up to 4 KiB if the limit was raised. A
 * value may be empty, and may have up to 1 MiB by default or up to 16 MiB if the keyspace was
 * created with a higher limit. An empty key fails with {@link ErrorCode#INVALID_ARGUMENT}, and an
 * oversized key or value with {@link ErrorCode#TOO_LARGE}.
 *
 * <p><b>Failures.</b> Any operation may throw {@link KvException}, for example with {@link
 * ErrorCode#DEADLINE_EXCEEDED} if it exceeds {@link #timeout}. A failed read changes nothing. After
 * a failed write, {@link KvException#outcome} says whether the write may have taken effect. {@link
 * Kv} describes the durability of successful writes.
 *
 * <p><b>Eventually consistent pools</b> support only unconditional writes. Conditional writes,
 * {@link #increment}, {@link #append}, {@link #expire}, {@link Expiry#KEPT}, watches and
 * transactions fail there with {@link ErrorCode#UNSUPPORTED}.
 *
 * <p><b>Wrappers.</b> You may implement this interface around one of Quoin's keyspaces. Map views,
 * tables and caches on such a wrapper still give only durable answers, provided that its gets and
 * scans call the wrapped keyspace on the same thread, rather than answer from a cache. A call that
 * finds nothing to write may repeat its get for that, and a bulk call may scan one more entry. They
 * lose the following:
 *
 * <ul>
 *   <li>Bulk calls of a map view or a cache wait for the disk after each write, not once, and
 *       writes whose loss is harmless wait too.
 *   <li>A near cache keeps nothing, and a mirror learns of an expiry only when the store reports
 *       it.
 *   <li>Caches use the system's clock, and tables plan their reads as for a remote store.
 *   <li>A transaction or a view cannot tell that the keyspace belongs to another store.
 * </ul>
 *
 * <p>Instances are thread-safe and may be used from virtual threads.
 */
public interface Keyspace {
  /** Returns the name of this keyspace. */
  String name();

  /**
   * Returns the time limit for each call, including any retries. In an embedded store, it does not
   * limit a write's wait for the disk.
   */
  Duration timeout();

  /**
   * Returns a view of this keyspace with a different time limit for each call.
   *
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if the timeout is not positive
   */
  Keyspace withTimeout(Duration timeout);

  /** Returns an asynchronous view of this keyspace, with the same time limit. */
  AsyncKeyspace async();

  /** Returns the entry for a key, or empty if it is absent, at the default {@link Consistency}. */
  default Optional<Entry> get(Bytes key) {
    return get(key, ReadOptions.DEFAULT);
  }

  /**
   * Returns the entry for a key, or empty if it is absent.
   *
   * @throws KvException with {@link ErrorCode#UNSUPPORTED} if the keyspace's pool does not support
   *     the requested {@link Consistency}
   */
  Optional<Entry> get(Bytes key, ReadOptions options);

  /** Calls {@link #getAll(Collection, ReadOptions)} with the default {@link Consistency}. */
  default Map<Bytes, Entry> getAll(Collection<Bytes> keys) {
    return getAll(keys, ReadOptions.DEFAULT);
  }

  /**
   * Reads several entries in one call. Keys that share a {@linkplain #batch route} are read from
   * the same point in time.
   *
   * @return the entries that exist, in the iteration order of {@code keys}
   * @throws KvException with {@link ErrorCode#TOO_LARGE} if the result is too large for a network
   *     response (16 MiB)
   */
  Map<Bytes, Entry> getAll(Collection<Bytes> keys, ReadOptions options);

  /**
   * Writes a value unconditionally, replacing any existing value and clearing its expiration time.
   *
   * @return the new version of the entry
   */
  default Version put(Bytes key, Bytes value) {
    return put(key, value, PutOptions.ALWAYS);
  }

  /**
   * Writes a value unconditionally, with the given expiry.
   *
   * @return the new version of the entry
   */
  default Version put(Bytes key, Bytes value, Expiry expiry) {
    return put(key, value, PutOptions.ALWAYS.expires(expiry));
  }

  /**
   * Writes a value with the given condition, expiry and acknowledgement level.
   *
   * @return the new version of the entry
   * @throws KvException with {@link ErrorCode#CONDITION_FAILED} if the condition is not met, in
   *     which case nothing is changed
   */
  Version put(Bytes key, Bytes value, PutOptions options);

  /**
   * Atomically writes a value if the key is absent.
   *
   * @return the version of the new entry, or empty if the key already had a value
   */
  Optional<Version> putIfAbsent(Bytes key, Bytes value);

  /**
   * Atomically writes a value with the given expiry if the key is absent.
   *
   * @return the version of the new entry, or empty if the key already had a value
   */
  default Optional<Version> putIfAbsent(Bytes key, Bytes value, Expiry expiry) {
    return putIf(key, value, PutOptions.ifAbsent().expires(expiry));
  }

  /**
   * Atomically replaces a value if the entry has the {@code expected} version. This clears the
   * expiration time; to keep it, pass {@link Expiry#KEPT} to {@link #compareAndSet(Bytes, Version,
   * Bytes, Expiry)}.
   *
   * @return the new version, or empty if the key is absent or has a different version
   */
  Optional<Version> compareAndSet(Bytes key, Version expected, Bytes value);

  /**
   * Atomically replaces a value and sets its expiry if the entry has the {@code expected} version.
   * {@link Expiry#KEPT} leaves the expiration time as it is.
   *
   * @return the new version, or empty if the key is absent or has a different version
   */
  default Optional<Version> compareAndSet(Bytes key, Version expected, Bytes value, Expiry expiry) {
    return putIf(key, value, PutOptions.ifVersion(expected).expires(expiry));
  }

  private Optional<Version> putIf(Bytes key, Bytes value, PutOptions options) {
    try {
      return Optional.of(put(key, value, options));
    } catch (KvException e) {
      if (e.code() == ErrorCode.CONDITION_FAILED) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Deletes an entry, and returns whether it existed. */
  default boolean delete(Bytes key) {
    return delete(key, DeleteOptions.ALWAYS);
  }

  /**
   * Deletes an entry with the given condition and acknowledgement level.
   *
   * @return whether the entry existed
   * @throws KvException with {@link ErrorCode#CONDITION_FAILED} if the condition is not met, in
   *     which case nothing is changed
   */
  boolean delete(Bytes key, DeleteOptions options);

  /** Returns when an entry expires, or empty if it never expires or the key is absent. */
  default Optional<Instant> expiry(Bytes key) {
    throw Unsupported.operation("expiry");
  }

  /**
   * Sets or clears the expiration time of an entry. The entry keeps its value and gets a new
   * version.
   *
   * @return {@code true} if the entry exists, or {@code false} if the key is absent
   */
  default boolean expire(Bytes key, Expiry expiry) {
    throw Unsupported.operation("expire");
  }

  /**
   * Atomically adds {@code delta} to a counter. The counter is stored as decimal text, compatible
   * with {@link Codec#int64} and the Redis {@code INCR} command. An absent key counts as 0, and an
   * existing entry keeps its expiration time.
   *
   * @param delta the amount to add, which may be negative
   * @return the new value of the counter
   * @throws KvException with {@link ErrorCode#CONDITION_FAILED} if the value is not a 64-bit
   *     decimal integer, or {@link ErrorCode#TOO_LARGE} if the sum overflows; nothing is changed in
   *     either case
   */
  default long increment(Bytes key, long delta) {
    throw Unsupported.operation("increment");
  }

  /**
   * Atomically appends {@code suffix} to a value. An absent key is treated as an empty value, and
   * an existing entry keeps its expiration time.
   *
   * @return the new length of the value in bytes
   * @throws KvException with {@link ErrorCode#TOO_LARGE} if the result would exceed the value limit
   */
  default long append(Bytes key, Bytes suffix) {
    throw Unsupported.operation("append");
  }

  /**
   * Atomically writes a value, and returns the entry that it replaces. Unlike a get that is
   * followed by {@link #compareAndSet}, this succeeds however often others write the key.
   *
   * @throws KvException with {@link ErrorCode#TOO_LARGE} if the previous value exceeds the 256 KiB
   *     that a transaction may read; nothing is changed
   */
  default Optional<Entry> getAndPut(Bytes key, Bytes value, Expiry expiry) {
    throw Unsupported.operation("getAndPut");
  }

  /**
   * Atomically deletes an entry and returns it, with the limit of {@link #getAndPut}.
   *
   * <p>In a cluster, this runs as a transaction, so unlike {@code delete} it creates its keyspace.
   */
  default Optional<Entry> getAndDelete(Bytes key) {
    throw Unsupported.operation("getAndDelete");
  }

  /**
   * Deletes all entries in a range, and returns how many were deleted.
   *
   * <p>The operation is not atomic as a whole: a large range is deleted in several steps. If a step
   * fails after earlier ones have deleted entries, the outcome is {@link Outcome#PARTIAL}; repeat
   * the call to delete the rest. The {@link #timeout} covers all steps, so use {@link #withTimeout}
   * for a large range.
   *
   * <p>If entries are appended meanwhile, give the range an end before repeating the call, or the
   * loop may follow the writer forever. A large deletion is faster if the user may also read the
   * range.
   */
  long deleteRange(KeyRange range);

  /**
   * Applies all writes of a batch atomically.
   *
   * <p>All keys in the batch must have the same <em>route</em>, the part of a key that determines
   * its shard. In a keyspace that a write has created implicitly, all keys share one route by
   * default, so any batch is allowed. A keyspace that is spread over several shards derives the
   * route from the whole key, a prefix or a hash tag. Use {@link Kv#transact} to write atomically
   * across routes or keyspaces.
   *
   * @return the version that all entries written by the batch share
   * @throws KvException with {@link ErrorCode#CROSS_SHARD} if the keys have different routes
   */
  Version batch(Batch batch);

  /**
   * Reads the first page of a scan. Pass {@link Page#next} to this method to read the following
   * page, or use a {@link ScanIterator} to iterate over all entries.
   */
  Page scan(Scan scan);

  /**
   * Reads a fixed number of entries, and returns a token with which a later call, even in another
   * process, continues after them.
   *
   * <p>A token stays valid indefinitely, but only for the same keyspace, range and direction. It
   * reveals the last key of its page. It holds no snapshot, so each page shows current entries.
   *
   * @param scan the range and direction, without a limit
   * @param size the number of entries
   * @param token the {@link ResultPage#nextToken} of the previous page; null or empty for the first
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if the token was changed or belongs
   *     to another scan, the size is not positive, or the scan has a limit
   */
  default ResultPage<Entry> page(Scan scan, int size, @Nullable String token) {
    return new PageTokens(name(), scan).page(this::scan, size, token);
  }

  /**
   * Returns the number of entries in a range. Takes time proportional to that number, so use {@link
   * #withTimeout} for a large range, or count with a {@link ScanIterator}, whose timeout applies to
   * each page. If entries are appended meanwhile, give the iterator's range an end, or it may
   * follow the writer forever.
   */
  long count(KeyRange range);

  /**
   * Returns the number and the size of the entries in a range. The store reads them all, but sends
   * none, so use {@link #withTimeout} for a large range. Like a count, the result is not a snapshot
   * of several shards.
   *
   * @throws KvException with {@link ErrorCode#UNSUPPORTED} for a node or cluster that has not been
   *     upgraded
   */
  default Usage usage(KeyRange range) {
    throw Unsupported.operation("usage");
  }

  /** Watches a range for changes from now on; see {@link #watch(KeyRange, WatchOptions)}. */
  default Watch watch(KeyRange range) {
    return watch(range, WatchOptions.DEFAULT);
  }

  /**
   * Opens a watch that streams every change to a range. It starts with the first change after this
   * method returns, or just after the token given in the options. The keyspace need not exist yet.
   *
   * <p>A keyspace that does not exist yet may be created in any Raft pool, even in one that is
   * newer than the watch.
   *
   * @return the watch, which the caller must close
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if the token is malformed, {@link
   *     ErrorCode#NOT_FOUND} if it belongs to a different or dropped keyspace, or {@link
   *     ErrorCode#HISTORY_GONE} if the changes after it are no longer retained
   */
  default Watch watch(KeyRange range, WatchOptions options) {
    throw Unsupported.operation("watch");
  }

  /**
   * Returns a view of this keyspace that converts keys and values with the given codecs, for
   * example {@code typed(Codec.utf8(), Codec.int64())}.
   */
  default <K, V> TypedKeyspace<K, V> typed(Codec<K> keyCodec, Codec<V> valueCodec) {
    return new TypedKeyspace<>(this, new TypedCodecs<>(name(), keyCodec, valueCodec));
  }
}
