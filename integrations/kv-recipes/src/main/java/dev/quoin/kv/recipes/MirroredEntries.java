package dev.quoin.kv.recipes;

import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.TypedKeyspace;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The unexpired entries of a {@link Mirror}, as a map that only the mirror's thread changes. */
final class MirroredEntries<K, V> extends AbstractMap<K, V> {
  private final TypedKeyspace<K, V> keyspace;

  /** A new listing replaces this as a whole. */
  volatile RangeCopy<K, V> copy = new RangeCopy<>(() -> 0);

  MirroredEntries(TypedKeyspace<K, V> keyspace) {
    this.keyspace = keyspace;
  }

  @Override
  public @Nullable V get(@Nullable Object key) {
    MirroredEntry<K, V> item = find(key);
    return item == null ? null : item.entry().value();
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return find(key) != null;
  }

  @SuppressWarnings("unchecked") // Map allows a ClassCastException for a key of another type
  private @Nullable MirroredEntry<K, V> find(@Nullable Object key) {
    RangeCopy<K, V> current = copy;
    MirroredEntry<K, V> item = key == null ? null : current.get(keyspace.encodeKey((K) key));
    return item != null && current.isLive(item) ? item : null;
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return new View<>(entry -> Map.entry(entry.key(), entry.value()));
  }

  @Override
  public Set<K> keySet() {
    return new View<>(TypedEntry::key) {
      @Override
      public boolean contains(@Nullable Object key) {
        return containsKey(key);
      }
    };
  }

  @Override
  public Collection<V> values() {
    // Hides the equality of a set, because values may repeat.
    return Collections.unmodifiableCollection(new View<>(TypedEntry::value));
  }

  /** Unlike the views of {@link AbstractMap}, its streams do not fail if the size changes. */
  private class View<T> extends AbstractSet<T> {
    private final Function<TypedEntry<K, V>, T> part;

    View(Function<TypedEntry<K, V>, T> part) {
      this.part = part;
    }

    @Override
    public Iterator<T> iterator() {
      RangeCopy<K, V> current = copy;
      return current.all().stream()
          .filter(current::isLive)
          .map(item -> part.apply(item.entry()))
          .iterator();
    }

    @Override
    public Spliterator<T> spliterator() {
      return Spliterators.spliteratorUnknownSize(
          iterator(), Spliterator.ORDERED | Spliterator.CONCURRENT);
    }

    @Override
    public int size() {
      return copy.liveCount();
    }
  }
}
