package dev.quoin.kv;

import dev.quoin.kv.api.internal.DurableCalls;
import dev.quoin.kv.api.internal.DurableCalls.Ends;
import dev.quoin.kv.api.internal.WrappedCalls;
import java.time.Duration;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The map view returned by {@link TypedKeyspace#asMap}. */
final class TypedMap<K, V> extends AbstractMap<K, V> implements ConcurrentMap<K, V> {
  private static final int BATCH_ENTRIES = 256;
  private static final int BATCH_BYTES = 1 << 20;
  private static final WrappedCalls.Reads<Keyspace, Bytes, dev.quoin.kv.Entry> READS =
      new WrappedCalls.Reads<>(
          Keyspace::get, Keyspace::getAll, (all, prefix) -> all.scan(Scan.prefix(prefix).limit(1)));

  private final TypedKeyspace<K, V> keyspace;
  private final Expiry expiry;
  private final DurableCalls<Keyspace, Bytes, dev.quoin.kv.Entry> durable;

  TypedMap(TypedKeyspace<K, V> keyspace, Expiry expiry) {
    this.keyspace = keyspace;
    this.expiry = expiry;
    this.durable = DurableCalls.of(keyspace.keyspace(), READS);
  }

  /** The value of an entry before and after an update; null means absent. */
  private record Change<V>(@Nullable V before, @Nullable V after) {}

  /** Logs once if an update keeps conflicting. It still goes on, as a map's contract demands. */
  private final class Conflicts {
    private @Nullable Long firstNanos;
    private boolean hasWarned;

    void record() {
      long now = System.nanoTime();
      if (firstNanos == null) {
        firstNanos = now;
      } else if (!hasWarned
          && Duration.ofNanos(now - firstNanos).compareTo(keyspace.keyspace().timeout()) >= 0) {
        hasWarned = true;
        System.getLogger(TypedMap.class.getName())
            .log(
                System.Logger.Level.WARNING,
                "An update of a map view of keyspace %s has conflicted with other writes for %s, and keeps trying. For a busy counter, use increment."
                    .formatted(keyspace.keyspace().name(), keyspace.keyspace().timeout()));
      }
    }
  }

  /**
   * If the current value satisfies {@code when}, replaces it with the result of {@code next}.
   * Retries if the entry is written concurrently. What it returns is durable, also if it has
   * written nothing.
   *
   * @param ends a state of the key in which nothing is written, if there is one
   */
  private Change<V> change(
      K key,
      @Nullable Ends ends,
      Predicate<@Nullable V> when,
      Function<@Nullable V, @Nullable V> next) {
    Conflicts conflicts = new Conflicts();
    while (true) {
      TypedEntry<K, V> found = read(key, ends);
      V before = found == null ? null : found.value();
      if (ends != null && ends.with(found != null)) {
        return new Change<>(before, before);
      }
      boolean applies = when.test(before);
      V after;
      try {
        after = applies ? next.apply(before) : before;
      } catch (RuntimeException e) {
        if (!(e instanceof KvException)) {
          durable.awaitDurableBefore(e, List.of(keyspace.encodeKey(key)));
        }
        throw e;
      }
      if (!applies || (found == null && after == null)) {
        durable.awaitDurable(List.of(keyspace.encodeKey(key)));
        return new Change<>(before, before);
      } else if (tryWrite(key, found, after)) {
        return new Change<>(before, after);
      }
      conflicts.record();
    }
  }

  private @Nullable TypedEntry<K, V> read(K key, @Nullable Ends ends) {
    Optional<TypedEntry<K, V>> found =
        ends == null
            ? keyspace.get(key)
            : durable.getToWrite(keyspace.encodeKey(key), ends).map(keyspace::decode);
    return found.orElse(null);
  }

  /** Ends a bulk call whose last reads may have led to no write. */
  private void awaitDurableScans() {
    durable.awaitDurableScans(Bytes.EMPTY);
  }

  /**
   * Writes a value, or deletes on null, and returns the previous one. After a conflict it asks the
   * store to do both at once, because a key that others keep incrementing may defeat every retry.
   */
  private @Nullable V swap(K key, @Nullable V value) {
    TypedEntry<K, V> found = read(key, value == null ? Ends.IF_ABSENT : null);
    if (tryWrite(key, found, value)) {
      return found == null ? null : found.value();
    }
    try {
      return keyspace.swap(key, value, expiry);
    } catch (KvException e) {
      if (e.code() != ErrorCode.TOO_LARGE && !e.isUnsupportedOperation()) {
        throw e;
      }
      return change(key, null, before -> true, before -> value).before();
    }
  }

  /** Writes the value, or deletes on null. Returns false if {@code found} is out of date. */
  private boolean tryWrite(K key, @Nullable TypedEntry<K, V> found, @Nullable V value) {
    if (value == null) {
      return found == null || removeUnchanged(found);
    }
    PutOptions condition =
        found == null ? PutOptions.ifAbsent() : PutOptions.ifVersion(found.version());
    return tryConditionalWrite(() -> {
      putEncoded(keyspace.codecs().key(key), keyspace.codecs().value(value), condition);
      return true;
    });
  }

  private void putEncoded(Bytes key, Bytes value, PutOptions condition) {
    try {
      keyspace.keyspace().put(key, value, condition.expires(expiry));
    } catch (KvException e) {
      if (!e.isUnsupportedOperation() || !expiry.equals(Expiry.KEPT)) {
        throw e;
      }
      // An application's own store may have no expiry.
      keyspace.keyspace().put(key, value, condition);
    }
  }

  private boolean removeUnchanged(TypedEntry<K, V> found) {
    return tryConditionalWrite(
        () -> keyspace.delete(found.key(), DeleteOptions.ifVersion(found.version())));
  }

  private static boolean tryConditionalWrite(BooleanSupplier write) {
    try {
      return write.getAsBoolean();
    } catch (KvException e) {
      if (e.code() == ErrorCode.CONDITION_FAILED) {
        return false;
      }
      throw e;
    }
  }

  /** Casts without checking. A key of the wrong type throws ClassCastException, as in TreeMap. */
  @SuppressWarnings("unchecked")
  private K cast(Object key) {
    return (K) key;
  }

  @Override
  public @Nullable V get(Object key) {
    return keyspace.get(cast(key)).map(TypedEntry::value).orElse(null);
  }

  @Override
  public boolean containsKey(Object key) {
    return keyspace.contains(cast(key));
  }

  @Override
  public @Nullable V put(K key, V value) {
    Objects.requireNonNull(value, "value");
    return swap(key, value);
  }

  @Override
  public void putAll(Map<? extends K, ? extends V> entries) {
    Map<Bytes, Bytes> pending = new LinkedHashMap<>();
    long bytes = 0;
    for (Map.Entry<? extends K, ? extends V> entry : entries.entrySet()) {
      Bytes value = keyspace.codecs().value(entry.getValue());
      pending.put(keyspace.codecs().key(entry.getKey()), value);
      bytes += value.length();
      if (pending.size() == BATCH_ENTRIES || bytes >= BATCH_BYTES) {
        putTogether(pending);
        pending.clear();
        bytes = 0;
      }
    }
    if (!pending.isEmpty()) {
      putTogether(pending);
    }
  }

  private void putTogether(Map<Bytes, Bytes> entries) {
    Batch.Builder batch = Batch.builder();
    entries.forEach((key, value) -> batch.put(key, value, expiry));
    if (!tryBatch(batch.build())) {
      entries.forEach((key, value) -> putEncoded(key, value, PutOptions.ALWAYS));
    }
  }

  /** Deletes keys, of which only those up to the first that exists need a read. */
  private boolean removeKeys(Iterator<?> keys) {
    boolean isChanged = false;
    List<Bytes> pending = new ArrayList<>();
    while (keys.hasNext()) {
      Object key = keys.next();
      if (key != null && (isChanged || containsKey(key))) {
        isChanged = true;
        pending.add(keyspace.codecs().key(cast(key)));
      }
      if (pending.size() == BATCH_ENTRIES) {
        deleteTogether(pending);
        pending.clear();
      }
    }
    if (pending.isEmpty()) {
      awaitDurableScans();
    } else {
      deleteTogether(pending);
    }
    return isChanged;
  }

  private void deleteTogether(List<Bytes> keys) {
    Batch.Builder batch = Batch.builder();
    keys.forEach(batch::delete);
    if (!tryBatch(batch.build())) {
      keys.forEach(keyspace.keyspace()::delete);
    }
  }

  /**
   * A batch takes one request and one sync, but a store may refuse it and still take its writes.
   */
  private boolean tryBatch(Batch batch) {
    try {
      keyspace.keyspace().batch(batch);
      return true;
    } catch (KvException e) {
      if (e.outcome() != Outcome.NOT_APPLIED
          || e.code() == ErrorCode.DEADLINE_EXCEEDED
          || e.code() == ErrorCode.UNAVAILABLE) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public @Nullable V putIfAbsent(K key, V value) {
    Objects.requireNonNull(value, "value");
    return change(key, Ends.IF_PRESENT, before -> true, before -> value).before();
  }

  @Override
  public @Nullable V remove(Object key) {
    return swap(cast(key), null);
  }

  @Override
  public boolean remove(Object key, Object value) {
    return value.equals(change(cast(key), Ends.IF_ABSENT, value::equals, before -> null).before());
  }

  @Override
  public @Nullable V replace(K key, V value) {
    Objects.requireNonNull(value, "value");
    return change(key, Ends.IF_ABSENT, before -> true, before -> value).before();
  }

  @Override
  public boolean replace(K key, V oldValue, V newValue) {
    Objects.requireNonNull(newValue, "newValue");
    return oldValue.equals(
        change(key, Ends.IF_ABSENT, oldValue::equals, before -> newValue).before());
  }

  @Override
  public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
    Objects.requireNonNull(function, "function");
    BiFunction<K, V, V> checked =
        (key, before) -> Objects.requireNonNull(function.apply(key, before));
    var _ =
        changeEach(
            keyspace.keys(ScannedSet.FULL_PAGES),
            (map, key) -> map.computeIfPresent(key, checked) != null);
  }

  /**
   * Makes a change for each item, and returns whether any has had an effect. The application's
   * function may look at the map, so each change is applied at once, and only the sync is shared.
   */
  private <T> boolean changeEach(Stream<T> items, BiPredicate<TypedMap<K, V>, T> change) {
    return durable.inBulk(view -> {
      TypedMap<K, V> map = new TypedMap<>(new TypedKeyspace<>(view, keyspace.codecs()), expiry);
      boolean isChanged = false;
      for (Iterator<T> each = items.iterator(); each.hasNext(); ) {
        isChanged |= change.test(map, each.next());
      }
      map.awaitDurableScans();
      return isChanged;
    });
  }

  private boolean removeEntries(Predicate<Map.Entry<K, V>> filter) {
    return changeEach(
        keyspace.stream(ScannedSet.FULL_PAGES),
        (map, found) ->
            filter.test(Map.entry(found.key(), found.value())) && map.removeUnchanged(found));
  }

  @Override
  public @Nullable V computeIfAbsent(K key, Function<? super K, ? extends @Nullable V> function) {
    Objects.requireNonNull(function, "function");
    // A hit is a cache's read, and so does not wait for the disk.
    Conflicts conflicts = new Conflicts();
    while (true) {
      V found = get(key);
      V value = found == null ? function.apply(key) : found;
      if (found != null || value == null || tryWrite(key, null, value)) {
        return value;
      }
      conflicts.record();
    }
  }

  @Override
  public @Nullable V computeIfPresent(
      K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
    Objects.requireNonNull(function, "function");
    return change(key, Ends.IF_ABSENT, before -> true, before -> function.apply(key, before))
        .after();
  }

  @Override
  public @Nullable V compute(
      K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
    Objects.requireNonNull(function, "function");
    return change(key, null, before -> true, before -> function.apply(key, before)).after();
  }

  @Override
  public @Nullable V merge(
      K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
    Objects.requireNonNull(function, "function");
    Objects.requireNonNull(value, "value");
    return change(
            key,
            null,
            before -> true,
            before -> before == null ? value : function.apply(before, value))
        .after();
  }

  @Override
  public int size() {
    return (int) Math.min(Integer.MAX_VALUE, keyspace.count(KeyRange.all()));
  }

  @Override
  public boolean isEmpty() {
    return keyspace.keys(Scan.all().limit(1)).findAny().isEmpty();
  }

  @Override
  public void clear() {
    keyspace.deleteRange(KeyRange.all());
  }

  @Override
  public Set<K> keySet() {
    return new ScannedSet<K, K>(this, keyspace::keys, key -> key, keyspace::delete) {
      @Override
      public boolean contains(Object key) {
        return containsKey(key);
      }

      @Override
      public boolean remove(Object key) {
        return keyspace.delete(cast(key));
      }

      // Like the inherited method, but without counting the whole keyspace, and in batches.
      @Override
      public boolean removeAll(Collection<?> keys) {
        List<K> first = stream().limit(keys.size() + 1L).toList();
        return removeKeys(
            first.size() > keys.size()
                ? keys.iterator()
                : first.stream().filter(keys::contains).iterator());
      }

      @Override
      public boolean removeIf(Predicate<? super K> filter) {
        Objects.requireNonNull(filter, "filter");
        return changeEach(
            keyspace.keys(ScannedSet.FULL_PAGES),
            (map, key) -> filter.test(key) && map.keyspace.delete(key));
      }

      @Override
      public boolean retainAll(Collection<?> keys) {
        Objects.requireNonNull(keys, "keys");
        return removeKeys(
            keyspace.keys(ScannedSet.FULL_PAGES).filter(key -> !keys.contains(key)).iterator());
      }
    };
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return new ScannedSet<TypedEntry<K, V>, Map.Entry<K, V>>(
        this,
        keyspace::stream,
        found -> Map.entry(found.key(), found.value()),
        this::removeUnchanged) {
      @Override
      public boolean contains(Object object) {
        return object instanceof Map.Entry<?, ?> entry
            && entry.getValue().equals(get(entry.getKey()));
      }

      @Override
      public boolean remove(Object object) {
        return object instanceof Map.Entry<?, ?> entry
            && TypedMap.this.remove(entry.getKey(), entry.getValue());
      }

      @Override
      public boolean removeIf(Predicate<? super Map.Entry<K, V>> filter) {
        return removeEntries(filter::test);
      }

      // Like the inherited method, this loops over the smaller of the two collections.
      @Override
      public boolean removeAll(Collection<?> entries) {
        return keyspace.keys(Scan.all().limit(entries.size() + 1L)).count() > entries.size()
            ? changeEach(entries.stream(), (map, entry) -> map.entrySet().remove(entry))
            : removeEntries(entries::contains);
      }

      @Override
      public boolean retainAll(Collection<?> entries) {
        return removeEntries(Predicate.not(entries::contains));
      }
    };
  }

  @Override
  public Collection<V> values() {
    Collection<V> values = super.values();
    return new AbstractCollection<>() {
      @Override
      public Iterator<V> iterator() {
        return values.iterator();
      }

      @Override
      public Spliterator<V> spliterator() {
        return ScannedSet.splittable(keyspace.stream().map(TypedEntry::value), 0);
      }

      @Override
      public int size() {
        return TypedMap.this.size();
      }

      @Override
      public boolean removeIf(Predicate<? super V> filter) {
        Objects.requireNonNull(filter, "filter");
        return removeEntries(entry -> filter.test(entry.getValue()));
      }

      @Override
      public boolean removeAll(Collection<?> others) {
        return removeIf(others::contains);
      }

      @Override
      public boolean retainAll(Collection<?> others) {
        return removeIf(Predicate.not(others::contains));
      }

      @Override
      public void clear() {
        TypedMap.this.clear();
      }
    };
  }

  /** Omits the entries, so that logging the map does not scan the whole keyspace. */
  @Override
  public String toString() {
    return keyspace + ".asMap()";
  }
}
