package dev.quoin.kv.api.internal;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * What a layer above a keyspace needs in order to wait for the disk when it must, and no more
 * often.
 *
 * <p>A read may see a write that is not durable yet. A call that reads in order to write, and then
 * finds nothing to do, must not answer before that write is durable. No wait causes a sync unless
 * such a write is pending, and on a cluster none adds a request.
 *
 * @param <K> the type of keyspaces, which this package cannot name without a cycle
 * @param <B> the type of keys
 * @param <E> the type of entries
 */
public interface DurableCalls<K, B, E> {
  /** The state of a key in which a call has nothing to write. */
  enum Ends {
    IF_PRESENT,
    IF_ABSENT;

    /** Returns whether the call ends if it finds the key so. */
    public boolean with(boolean isPresent) {
      return isPresent == (this == IF_PRESENT);
    }
  }

  /** A plain read of one key. */
  Optional<E> get(B key);

  /** A plain read of several keys. */
  Map<B, E> getAll(Collection<B> keys);

  /** Blocks until what earlier reads of these keys have seen is durable. */
  void awaitDurable(Collection<B> keys);

  /**
   * Like {@link #awaitDurable}, for a call whose function has seen the keys and thrown. That
   * exception remains the call's result, and a failure of the wait is added to it.
   */
  default void awaitDurableBefore(RuntimeException thrown, Collection<B> keys) {
    try {
      awaitDurable(keys);
    } catch (RuntimeException e) {
      thrown.addSuppressed(e);
    }
  }

  /**
   * Blocks until what any earlier read has seen is durable.
   *
   * @param prefix the prefix of the keys that the caller has read, which may be empty
   */
  void awaitDurableScans(B prefix);

  /**
   * Gets an entry, and awaits its durability only if the call then ends. Through a client, this
   * takes one request, whereas {@link #awaitDurable} would take a second.
   */
  default Optional<E> getToWrite(B key, Ends ends) {
    Optional<E> found = get(key);
    if (ends.with(found.isPresent())) {
      awaitDurable(List.of(key));
    }
    return found;
  }

  /** Like {@link #getToWrite}, for several keys, of which one decides whether the call ends. */
  default Map<B, E> getAllToWrite(List<B> keys, B decisive, Ends ends) {
    Map<B, E> found = getAll(keys);
    if (ends.with(found.containsKey(decisive))) {
      awaitDurable(List.of(decisive));
    }
    return found;
  }

  /**
   * Runs {@code writes} on a view of this keyspace, which only the calling thread may use. They are
   * durable when this method returns or throws, unless it is the sync that has failed. This serves
   * calls that cannot use a batch, because they run the application's code between the writes.
   */
  <T> T inBulk(Function<K, T> writes);

  /** Returns one of Quoin's keyspaces as it is, and {@link WrappedCalls} for an application's. */
  @SuppressWarnings("unchecked") // Keyspaces implement this only for their own types.
  static <K, B, E> DurableCalls<K, B, E> of(K keyspace, WrappedCalls.Reads<K, B, E> reads) {
    return keyspace instanceof DurableCalls<?, ?, ?> own
        ? (DurableCalls<K, B, E>) own
        : new WrappedCalls<>(keyspace, reads);
  }
}
