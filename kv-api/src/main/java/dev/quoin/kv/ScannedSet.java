package dev.quoin.kv;

import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A set view of a {@link TypedMap} that scans elements of type {@code S}, and shows them as {@code
 * T}.
 */
abstract class ScannedSet<S, T> extends AbstractSet<T> {
  static final Scan FULL_PAGES = Scan.all().pageBytes(Scan.DEFAULT_PAGE_BYTES);

  private final Map<?, ?> map;
  private final Function<Scan, Stream<S>> source;
  private final Function<S, T> mapper;
  private final Consumer<S> remover;

  ScannedSet(
      Map<?, ?> map, Function<Scan, Stream<S>> source, Function<S, T> mapper, Consumer<S> remover) {
    this.map = map;
    this.source = source;
    this.mapper = mapper;
    this.remover = remover;
  }

  /**
   * A loop first asks whether there is an element. It begins with a full page, so that it sees one
   * instant of a small map. A caller that just takes an element begins with a small page.
   */
  @Override
  public Iterator<T> iterator() {
    return new Iterator<>() {
      private @Nullable Iterator<S> all;
      private @Nullable S last;

      private Iterator<S> elements(Scan first) {
        if (all == null) {
          all = source.apply(first).iterator();
        }
        return all;
      }

      @Override
      public boolean hasNext() {
        return elements(FULL_PAGES).hasNext();
      }

      @Override
      public T next() {
        S next = elements(Scan.all()).next();
        last = next;
        return mapper.apply(next);
      }

      @Override
      public void remove() {
        if (last == null) {
          throw new IllegalStateException("next() must be called before each remove()");
        }
        remover.accept(last);
        last = null;
      }
    };
  }

  /** Begins with a small page only if the stream may end early. Its size is unknown. */
  @Override
  public Spliterator<T> spliterator() {
    return splittable(source.apply(Scan.all()).map(mapper), Spliterator.DISTINCT);
  }

  /** Returns the elements of a scan with the characteristics of a concurrent collection. */
  static <T> Spliterator<T> splittable(Stream<T> scan, int characteristics) {
    Spliterator<T> elements = scan.spliterator();
    return new Spliterators.AbstractSpliterator<>(
        Long.MAX_VALUE, characteristics | Spliterator.NONNULL | Spliterator.CONCURRENT) {
      @Override
      public boolean tryAdvance(Consumer<? super T> action) {
        return elements.tryAdvance(action);
      }

      @Override
      public void forEachRemaining(Consumer<? super T> action) {
        elements.forEachRemaining(action);
      }
    };
  }

  @Override
  public int size() {
    return map.size();
  }

  @Override
  public boolean isEmpty() {
    return map.isEmpty();
  }

  @Override
  public void clear() {
    map.clear();
  }
}
