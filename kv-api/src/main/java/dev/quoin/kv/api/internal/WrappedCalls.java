package dev.quoin.kv.api.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The durable calls of an application's own keyspace, which usually wraps one of Quoin's.
 *
 * <p>Nothing in the API only waits for the disk, and a write that cannot succeed would need the
 * right to write. So this class reads through the wrapper, while Quoin's keyspaces report the gets
 * that reach them on this thread. It then waits on those keyspaces, for the keys as they know them.
 */
public final class WrappedCalls<K, B, E> implements DurableCalls<K, B, E> {
  /** A read that has reached one of Quoin's keyspaces. */
  private record Read<B>(DurableCalls<?, B, ?> keyspace, List<B> keys) {
    void awaitDurable() {
      keyspace.awaitDurable(keys);
    }

    void awaitDurableScans() {
      keys.stream().findFirst().ifPresent(keyspace::awaitDurableScans);
    }
  }

  private static final ScopedValue<List<Read<?>>> READS = ScopedValue.newInstance();

  private final K wrapper;
  private final BiFunction<K, B, Optional<E>> get;
  private final BiFunction<K, Collection<B>, Map<B, E>> getAll;

  WrappedCalls(
      K wrapper,
      BiFunction<K, B, Optional<E>> get,
      BiFunction<K, Collection<B>, Map<B, E>> getAll) {
    this.wrapper = wrapper;
    this.get = get;
    this.getAll = getAll;
  }

  /** Returns whether a keyspace must {@link #report} the read that this thread is beginning. */
  public static boolean isListening() {
    return READS.isBound();
  }

  /** Reports a read that is about to begin, while {@link #isListening} holds. */
  public static <B> void report(DurableCalls<?, B, ?> keyspace, Collection<B> keys) {
    READS.get().add(new Read<>(keyspace, List.copyOf(keys)));
  }

  @Override
  public Optional<E> get(B key) {
    return get.apply(wrapper, key);
  }

  @Override
  public Map<B, E> getAll(Collection<B> keys) {
    return getAll.apply(wrapper, keys);
  }

  @Override
  public Optional<E> getToWrite(B key, Ends ends) {
    List<Read<?>> reads = new ArrayList<>();
    Optional<E> found = ScopedValue.where(READS, reads).call(() -> get(key));
    if (ends.with(found.isPresent())) {
      reads.forEach(Read::awaitDurable);
    }
    return found;
  }

  @Override
  public Map<B, E> getAllToWrite(List<B> keys, B decisive, Ends ends) {
    List<Read<?>> reads = new ArrayList<>();
    Map<B, E> found = ScopedValue.where(READS, reads).call(() -> getAll(keys));
    if (ends.with(found.containsKey(decisive))) {
      reads.forEach(Read::awaitDurable);
    }
    return found;
  }

  @Override
  public void awaitDurable(Collection<B> keys) {
    if (!keys.isEmpty()) {
      probe(() -> keys.size() == 1 ? get(keys.iterator().next()) : getAll(keys))
          .forEach(Read::awaitDurable);
    }
  }

  @Override
  public void awaitDurableScans(B anyKey) {
    probe(() -> get(anyKey)).forEach(Read::awaitDurableScans);
  }

  /** Reads only to learn where a read arrives. */
  private static List<Read<?>> probe(Supplier<?> read) {
    List<Read<?>> reads = new ArrayList<>();
    try {
      var _ = ScopedValue.where(READS, reads).call(read::get);
    } catch (RuntimeException e) {
      // The result may be too large, or the wrapper may refuse the key. The caller has asked for
      // neither, and if the store has failed, the wait reports that.
    }
    return reads;
  }

  @Override
  public <T> T inBulk(Function<K, T> writes) {
    return writes.apply(wrapper);
  }
}
