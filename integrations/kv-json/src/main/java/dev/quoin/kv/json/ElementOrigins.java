package dev.quoin.kv.json;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Finds the elements of a changed list or set in the one that was decoded.
 *
 * <p>An element is recognized as the same object. A function or a constructor may also copy it, so
 * the others are recognized by their JSON. If their number has changed, that does not tell which of
 * several equal elements remain, and they all count as new.
 */
final class ElementOrigins {
  /** The origin of an element that the old array lacks. */
  static final int NEW = -1;

  private ElementOrigins() {}

  /**
   * Returns the index in {@code old} of each element of {@code fresh}, or {@link #NEW}. The sources
   * are the objects from which the elements were written, or null where that is unknown.
   */
  static int[] of(
      JsonNode old,
      List<@Nullable Object> oldSources,
      JsonNode fresh,
      List<@Nullable Object> freshSources) {
    IdentityHashMap<@Nullable Object, Integer> indexes = new IdentityHashMap<>();
    for (int i = 0; i < old.size(); i++) {
      // A shared instance, such as an enum constant, does not identify its element.
      indexes.merge(oldSources.get(i), i, (first, second) -> NEW);
    }
    indexes.remove(null);
    int[] origins =
        freshSources.stream().mapToInt(each -> indexes.getOrDefault(each, NEW)).toArray();
    BitSet taken = new BitSet();
    Arrays.stream(origins).filter(origin -> origin != NEW).forEach(taken::set);

    Map<JsonNode, List<Integer>> left = byJson(old, i -> !taken.get(i));
    byJson(fresh, i -> origins[i] == NEW)
        .forEach((json, copies) -> {
          List<Integer> originals = left.getOrDefault(json, List.of());
          if (originals.size() == copies.size()) {
            for (int i = 0; i < copies.size(); i++) {
              origins[copies.get(i)] = originals.get(i);
            }
          }
        });
    return origins;
  }

  private static Map<JsonNode, List<Integer>> byJson(JsonNode array, IntPredicate isIncluded) {
    Map<JsonNode, List<Integer>> groups = new HashMap<>();
    IntStream.range(0, array.size())
        .filter(isIncluded)
        .forEach(i -> groups.computeIfAbsent(array.get(i), first -> new ArrayList<>()).add(i));
    return groups;
  }
}
