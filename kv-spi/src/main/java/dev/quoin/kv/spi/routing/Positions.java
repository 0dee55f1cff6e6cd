package dev.quoin.kv.spi.routing;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The immutable map of a {@link ReadToken}, from groups to log indexes, in the order of the groups.
 * It is one array, because nodes and clients build several tokens for every read.
 */
final class Positions extends AbstractMap<Long, Long> {
  /** Each group, followed by its index. */
  private final long[] pairs;

  /** Takes ownership of pairs that are valid and sorted by group. */
  Positions(long... pairs) {
    this.pairs = pairs;
  }

  /** Throws IllegalArgumentException for a negative group or an index below 1. */
  static Positions copyOf(Map<Long, Long> map) {
    if (map instanceof Positions positions) {
      return positions;
    }
    Map<Long, Long> sorted = new TreeMap<>(map);
    long[] pairs = new long[2 * sorted.size()];
    int end = 0;
    for (Map.Entry<Long, Long> entry : sorted.entrySet()) {
      check(entry.getKey(), entry.getValue());
      pairs[end++] = entry.getKey();
      pairs[end++] = entry.getValue();
    }
    return new Positions(pairs);
  }

  private static void check(long group, long index) {
    if (group < 0 || index < 1) {
      throw new IllegalArgumentException(
          "group %s, index %s (expected: group >= 0 and index >= 1)".formatted(group, index));
    }
  }

  long groupAt(int position) {
    return pairs[2 * position];
  }

  long indexAt(int position) {
    return pairs[2 * position + 1];
  }

  /** Returns the index of a group, or 0 if there is none. */
  long index(long group) {
    int position = find(group);
    return position < size() && groupAt(position) == group ? indexAt(position) : 0;
  }

  /** Returns the position of the first group that is not below the given one. */
  private int find(long group) {
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (groupAt(middle) < group) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns a copy in which a group has the given index. */
  Positions with(long group, long index) {
    check(group, index);
    int at = 2 * find(group);
    int rest = index(group) == 0 ? at : at + 2;
    long[] copy = Arrays.copyOf(pairs, at + 2 + pairs.length - rest);
    copy[at] = group;
    copy[at + 1] = index;
    System.arraycopy(pairs, rest, copy, at + 2, pairs.length - rest);
    return new Positions(copy);
  }

  /** Returns the higher index of the two maps for each group. */
  Positions merge(Positions other) {
    long[] both = new long[pairs.length + other.pairs.length];
    int end = 0;
    for (int i = 0, j = 0; i < size() || j < other.size(); ) {
      boolean isOwn = j == other.size() || (i < size() && groupAt(i) <= other.groupAt(j));
      long group = isOwn ? groupAt(i) : other.groupAt(j);
      long own = isOwn ? indexAt(i++) : 0;
      long others = j < other.size() && other.groupAt(j) == group ? other.indexAt(j++) : 0;
      both[end++] = group;
      both[end++] = Math.max(own, others);
    }
    return new Positions(Arrays.copyOf(both, end));
  }

  @Override
  public int size() {
    return pairs.length / 2;
  }

  @Override
  public @Nullable Long get(@Nullable Object key) {
    long index = key instanceof Long group ? index(group) : 0;
    return index == 0 ? null : index;
  }

  @Override
  public void forEach(BiConsumer<? super Long, ? super Long> action) {
    for (int i = 0; i < size(); i++) {
      action.accept(groupAt(i), indexAt(i));
    }
  }

  @Override
  public Set<Entry<Long, Long>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return Positions.this.size();
      }

      @Override
      public Iterator<Entry<Long, Long>> iterator() {
        return IntStream.range(0, size())
            .mapToObj(i -> Map.entry(groupAt(i), indexAt(i)))
            .iterator();
      }
    };
  }
}
