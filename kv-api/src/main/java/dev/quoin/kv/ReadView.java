package dev.quoin.kv;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One state of several keyspaces, which a function passed to {@link Kv#read} reads. Thread-safe.
 * Using it, or a stream from it, after the function has returned throws {@link
 * IllegalStateException}.
 *
 * <p>Read options are ignored. Besides the failures of a {@link Keyspace}, each method can fail
 * with {@link ErrorCode#INVALID_ARGUMENT} for a keyspace that was not passed to {@code read},
 * {@link ErrorCode#NOT_FOUND} for one that has been dropped since, and {@link
 * ErrorCode#HISTORY_GONE} once the store has ended the snapshot.
 *
 * <p>A read fails with {@link ErrorCode#UNAVAILABLE} while a node that holds part of the snapshot
 * is down. The store may also end a snapshot because it needs the heap. In both cases, call {@link
 * Kv#read} again. Each key or range that is read must lie within one of the user's {@code read}
 * grants.
 */
public interface ReadView {
  /**
   * Checks that a keyspace belongs to this view's store; see {@link Transaction#checkSameStore}.
   */
  default void checkSameStore(Keyspace keyspace) {}

  /** Returns the entry for a key, or empty if it is absent. */
  default Optional<Entry> get(String keyspace, Bytes key) {
    return Optional.ofNullable(getAll(keyspace, List.of(key)).get(key));
  }

  /** Returns the entries that exist for the given keys, in the iteration order of the keys. */
  Map<Bytes, Entry> getAll(String keyspace, Collection<Bytes> keys);

  /** Returns when an entry expires, or empty if it never expires or the key is absent. */
  Optional<Instant> expiry(String keyspace, Bytes key);

  /** Returns the number of entries in a range; see {@link Keyspace#count}. */
  long count(String keyspace, KeyRange range);

  /** Reads the first page of a scan; see {@link Keyspace#scan}. */
  Page scan(String keyspace, Scan scan);

  /** Returns a lazy stream of all entries of a scan. */
  default Stream<Entry> stream(String keyspace, Scan scan) {
    return ScanIterator.stream(rest -> scan(keyspace, rest), scan);
  }

  /** Reads a fixed number of entries; see {@link Keyspace#page}. */
  default ResultPage<Entry> page(String keyspace, Scan scan, int size, @Nullable String token) {
    return new PageTokens(keyspace, scan).page(rest -> scan(keyspace, rest), size, token);
  }
}
