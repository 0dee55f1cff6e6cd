package dev.quoin.kv.api.internal;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A keyspace whose reads may see a write that is not durable yet. A call that reads in order to
 * write, and then finds nothing to do, must not answer before that write is durable. None of these
 * methods causes a sync unless such a write is pending, and on a cluster none adds a request.
 *
 * @param <B> the type of keys, which this package cannot name without a cycle
 * @param <E> the type of entries
 */
public interface DurableReads<B, E> {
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
   * @param anyKey a key that the caller has the permission to read
   */
  void awaitDurableScans(B anyKey);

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

  /** Returns the keyspace, or null if it is an application's own, whose reads count as durable. */
  @SuppressWarnings("unchecked") // Keyspaces implement this only for their own types.
  static <B, E> @Nullable DurableReads<B, E> of(Object keyspace) {
    return keyspace instanceof DurableReads<?, ?> own ? (DurableReads<B, E>) own : null;
  }
}
