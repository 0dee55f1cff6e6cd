package dev.quoin.kv;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The handle through which a function passed to {@link Kv#transact(java.util.function.Function)}
 * reads and writes entries in any keyspace. For one that its caller commits, see {@link
 * OpenTransaction}.
 *
 * <p>Writes are buffered until the function returns, so an invalid key or value is reported only at
 * commit. Reads see the transaction's own writes; an uncommitted entry has the placeholder version
 * 0.0. Until the commit validates them, separate reads may be inconsistent with each other.
 *
 * <p>A transaction is thread-safe: concurrent calls take turns. Using it after its function has
 * returned throws {@link IllegalStateException}.
 *
 * <p><b>Cost on a cluster.</b> The first {@code get}, {@code getAll} or {@code tryDecrement} is one
 * request, for which the leader consults a majority: about two round trips. Each further one takes
 * one round trip, or two in a rerun and for a {@code getAll} that spans shards. A key that the
 * function has already read, put or deleted costs nothing. A {@code scan} takes two round trips for
 * each page. {@code put}, {@code delete} and {@code increment} cost nothing until the commit.
 *
 * <p>The commit is one request and a write to the log: about three round trips, with a sync.
 * Without writes it takes two, and nothing if the function has read only one key. A standalone node
 * then gets one request, to confirm that the value is durable.
 */
public interface Transaction extends Reads {
  /**
   * Checks that a keyspace belongs to the store on which this transaction runs. If it comes from
   * another client, this may block to ask both for their store. By default, every keyspace is
   * accepted.
   *
   * @throws KvException INVALID_ARGUMENT if the keyspace is known to belong to another store
   */
  default void checkSameStore(Keyspace keyspace) {}

  /** Returns the entry for a key, or empty if it is absent. The commit validates this read. */
  @Override
  Optional<Entry> get(String keyspace, Bytes key);

  /** Like {@link #get} for each key. Returns the entries that exist, in the order of the keys. */
  @Override
  Map<Bytes, Entry> getAll(String keyspace, Collection<Bytes> keys);

  /**
   * Reads one page of a scan, ignoring the scan's read options. Any concurrent change within the
   * range that the page covers, including an insert, conflicts with this transaction.
   */
  @Override
  Page scan(String keyspace, Scan scan);

  /**
   * Returns a lazy stream of all pages of a {@link #scan}, which must be consumed before the
   * function returns. To only read a large range, use {@link Kv#read}, which cannot conflict.
   */
  default Stream<Entry> stream(String keyspace, Scan scan) {
    return ScanIterator.stream(rest -> scan(keyspace, rest), scan);
  }

  /** Reads a fixed number of entries with {@link #scan}; see {@link Keyspace#page}. */
  default ResultPage<Entry> page(String keyspace, Scan scan, int size, @Nullable String token) {
    return new PageTokens(keyspace, scan).page(rest -> scan(keyspace, rest), size, token);
  }

  /** Writes a value that never expires. */
  default void put(String keyspace, Bytes key, Bytes value) {
    put(keyspace, key, value, Expiry.NEVER);
  }

  /** Writes a value with the given expiry. */
  void put(String keyspace, Bytes key, Bytes value, Expiry expiry);

  /** Deletes an entry if it exists. */
  void delete(String keyspace, Bytes key);

  /**
   * Adds {@code delta} to a counter, like {@link Keyspace#increment}. This does not read the
   * counter, so concurrent increments do not conflict unless the transaction also reads the key. An
   * increment that a later put or delete of the key replaces is not executed, and so cannot fail.
   */
  void increment(String keyspace, Bytes key, long delta);

  /**
   * Subtracts {@code amount} from a counter if the counter is at least that large. An absent
   * counter is 0. The counter keeps its expiry, and an amount of 0 writes nothing.
   *
   * <p>The commit validates only the result of this call, and not the counter's value or version.
   * Concurrent changes of the counter therefore conflict with this transaction only if they change
   * that result, or if the transaction also reads the key. A later put or delete of the key
   * replaces the subtraction, but the result is still validated.
   *
   * <p>The default implementation calls {@link #get} and {@link #increment}. It has the same
   * effect, but conflicts with every concurrent change of the counter.
   *
   * <p>A counter is a decimal integer without a plus sign or leading zeros. This call sees the
   * transaction's own writes. Reading the key with {@link #getAll} or a scan conflicts like {@link
   * #get}. At a quota, the commit fails with {@code NO_SPACE} as for other writes, unless the
   * transaction is an exchange, which the manual describes under "Writes to a full store".
   *
   * @return whether the counter was at least {@code amount}; if not, it is unchanged
   * @throws IllegalArgumentException if {@code amount} is negative
   * @throws KvException CONDITION_FAILED if the value is not a 64-bit decimal integer
   */
  default boolean tryDecrement(String keyspace, Bytes key, long amount) {
    if (amount < 0) {
      throw new IllegalArgumentException("amount: " + amount + " (expected: >= 0)");
    }
    long counter;
    try {
      counter = get(keyspace, key).map(entry -> Codec.int64().decode(entry.value())).orElse(0L);
    } catch (NumberFormatException e) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          "key %s: the value is not a 64-bit decimal integer".formatted(key),
          e);
    }
    boolean isEnough = counter >= amount;
    if (isEnough && amount > 0) {
      increment(keyspace, key, -amount);
    }
    return isEnough;
  }
}
