package dev.quoin.kv.api.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The durable calls of an application's own keyspace, which usually wraps one of Quoin's.
 *
 * <p>Nothing in the API only waits for the disk, and a write that cannot succeed would need the
 * right to write. So this class reads through the wrapper, while Quoin's keyspaces report the reads
 * that reach them on this thread. It then waits on those keyspaces, for the keys as they know them.
 */
public final class WrappedCalls<K, B, E> implements DurableCalls<K, B, E> {
  /** The public reads of a keyspace, which this package cannot name. */
  public record Reads<K, B, E>(
      BiFunction<K, B, Optional<E>> get,
      BiFunction<K, Collection<B>, Map<B, E>> getAll,
      BiFunction<K, B, ?> firstWithPrefix) {}

  /** A read that has reached one of Quoin's keyspaces. */
  private record Arrival<B>(
      DurableCalls<?, B, ?> keyspace, List<B> keys, BooleanSupplier hasSucceeded) {
    void awaitDurable() {
      keyspace.awaitDurable(keys);
    }

    void awaitDurableScans() {
      keys.stream().findFirst().ifPresent(keyspace::awaitDurableScans);
    }
  }

  private static final ScopedValue<List<Arrival<?>>> ARRIVALS = ScopedValue.newInstance();

  private final K wrapper;
  private final Reads<K, B, E> reads;

  WrappedCalls(K wrapper, Reads<K, B, E> reads) {
    this.wrapper = wrapper;
    this.reads = reads;
  }

  /** Returns whether a keyspace must {@link #report} the read that this thread makes. */
  public static boolean isListening() {
    return ARRIVALS.isBound();
  }

  /** Reports a read of some keys, or a scan from a key on, while {@link #isListening} holds. */
  public static <B> void report(
      DurableCalls<?, B, ?> keyspace, Collection<B> keys, BooleanSupplier hasSucceeded) {
    ARRIVALS.get().add(new Arrival<>(keyspace, List.copyOf(keys), hasSucceeded));
  }

  @Override
  public Optional<E> get(B key) {
    return reads.get().apply(wrapper, key);
  }

  @Override
  public Map<B, E> getAll(Collection<B> keys) {
    return reads.getAll().apply(wrapper, keys);
  }

  @Override
  public Optional<E> getToWrite(B key, Ends ends) {
    List<Arrival<?>> arrivals = new ArrayList<>();
    Optional<E> found = listen(arrivals, () -> get(key));
    if (ends.with(found.isPresent())) {
      arrivals.forEach(Arrival::awaitDurable);
    }
    return found;
  }

  @Override
  public Map<B, E> getAllToWrite(List<B> keys, B decisive, Ends ends) {
    List<Arrival<?>> arrivals = new ArrayList<>();
    Map<B, E> found = listen(arrivals, () -> getAll(keys));
    if (ends.with(found.containsKey(decisive))) {
      arrivals.forEach(Arrival::awaitDurable);
    }
    return found;
  }

  @Override
  public void awaitDurable(Collection<B> keys) {
    if (!keys.isEmpty()) {
      probe(() -> keys.size() == 1 ? get(keys.iterator().next()) : getAll(keys))
          .forEach(Arrival::awaitDurable);
    }
  }

  @Override
  public void awaitDurableScans(B prefix) {
    probe(() -> reads.firstWithPrefix().apply(wrapper, prefix)).forEach(Arrival::awaitDurableScans);
  }

  /** Collects the reads behind a result. If the wrapper has handled a failure, that is no part. */
  private static <T> T listen(List<Arrival<?>> arrivals, Supplier<T> read) {
    T result = ScopedValue.where(ARRIVALS, arrivals).call(read::get);
    arrivals.removeIf(arrival -> !arrival.hasSucceeded().getAsBoolean());
    return result;
  }

  /** Repeats a read only to learn where it arrives. */
  private static List<Arrival<?>> probe(Supplier<?> read) {
    List<Arrival<?>> arrivals = new ArrayList<>();
    try {
      var _ = listen(arrivals, read);
    } catch (RuntimeException e) {
      // The caller does not need the result, which may just be too large. If the store has failed,
      // the wait reports that.
    }
    return arrivals;
  }

  @Override
  public <T> T inBulk(Function<K, T> writes) {
    return writes.apply(wrapper);
  }
}
