package dev.quoin.kv.internal.concurrent;

import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A concurrent set that iterates in insertion order. A hash set of objects without a {@code
 * hashCode} of their own has another order in each run, so a simulation would not repeat its seed.
 *
 * <p>An iterator sorts the elements when it starts, and skips those that are removed later. It does
 * not support {@code remove}.
 */
public final class InsertionOrderedSet<E> extends AbstractSet<E> {
  private final Map<E, Long> positions = new ConcurrentHashMap<>();
  private final AtomicLong next = new AtomicLong();

  /** Creates an empty set. */
  public InsertionOrderedSet() {}

  @Override
  public boolean add(E element) {
    return positions.putIfAbsent(element, next.getAndIncrement()) == null;
  }

  @Override
  public boolean remove(Object element) {
    return positions.remove(element) != null;
  }

  @Override
  public boolean contains(Object element) {
    return positions.containsKey(element);
  }

  @Override
  public int size() {
    return positions.size();
  }

  @Override
  public Iterator<E> iterator() {
    return positions.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList()
        .stream()
        .filter(positions::containsKey)
        .iterator();
  }

  /** Reports no size, because other threads may change it during a traversal. */
  @Override
  public Spliterator<E> spliterator() {
    return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED);
  }
}
