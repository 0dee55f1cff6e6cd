package dev.quoin.kv.json;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Finds the elements of a decoded list or set in the stored array. Not thread-safe.
 *
 * <p>A set is written in another order than it was read in, and trying every stored element for
 * each would take quadratic time. Whole elements cannot be hashed, because a stored one {@linkplain
 * JsonTrees#includes may hold more}. So this indexes the scalars in them, and tries the elements
 * that have the rarest scalar of the wanted one.
 */
final class StoredElements {
  private final JsonNode array;

  /** Filled when the first element is not at its own index. */
  private final Map<Object, List<JsonNode>> byScalar = new HashMap<>();

  StoredElements(JsonNode array) {
    this.array = array;
  }

  /** Returns whether each element of an array of the same size is included in a stored one. */
  boolean includeAll(JsonNode fresh) {
    for (int i = 0; i < fresh.size(); i++) {
      if (!include(fresh.get(i), array.get(i))) {
        return false;
      }
    }
    return true;
  }

  /** Returns the stored form of each decoded element, or null where that is in doubt. */
  List<@Nullable JsonNode> formsOf(JsonNode decoded) {
    boolean isInOrder =
        decoded.size() == array.size()
            && IntStream.range(0, array.size())
                .allMatch(i -> JsonTrees.includes(array.get(i), decoded.get(i)));
    List<@Nullable JsonNode> forms = new ArrayList<>();
    for (int i = 0; i < decoded.size(); i++) {
      forms.add(isInOrder ? array.get(i) : onlyFormOf(decoded.get(i)));
    }
    return forms;
  }

  private @Nullable JsonNode onlyFormOf(JsonNode element) {
    List<JsonNode> forms =
        candidates(element).stream()
            .filter(stored -> JsonTrees.includes(stored, element))
            .distinct()
            .limit(2)
            .toList();
    return forms.size() == 1 ? forms.get(0) : null;
  }

  /** Tries no stored element twice, which would multiply the work on each level of nesting. */
  private boolean include(JsonNode element, JsonNode atItsIndex) {
    if (JsonTrees.includes(atItsIndex, element)) {
      return true;
    }
    Set<JsonNode> tried = Collections.newSetFromMap(new IdentityHashMap<>());
    tried.add(atItsIndex);
    for (Iterable<JsonNode> elements : List.of(candidates(element), array)) {
      for (JsonNode stored : elements) {
        if (tried.add(stored) && JsonTrees.includes(stored, element)) {
          return true;
        }
      }
    }
    return false;
  }

  private List<JsonNode> candidates(JsonNode element) {
    if (byScalar.isEmpty()) {
      array.forEach(stored -> forEachScalar(stored, scalar -> index(scalar, stored)));
    }
    List<List<JsonNode>> lists = new ArrayList<>();
    forEachScalar(element, scalar -> lists.add(holders(scalar)));
    return lists.stream().min(Comparator.comparingInt(List::size)).orElse(List.of());
  }

  /** A number is indexed as an integer type, a double and a float would read it. */
  private void index(JsonNode scalar, JsonNode stored) {
    BigDecimal number = JsonTrees.number(scalar);
    List<Object> keys =
        number == null
            ? List.of(scalar)
            : List.of(number.longValue(), number.doubleValue(), number.floatValue());
    keys.forEach(key -> byScalar.computeIfAbsent(key, first -> new ArrayList<>()).add(stored));
  }

  private List<JsonNode> holders(JsonNode scalar) {
    BigDecimal number = JsonTrees.number(scalar);
    if (number == null) {
      return holdersOfKey(scalar);
    } else if (number.scale() == 0) {
      return holdersOfKey(number.longValue());
    }
    List<JsonNode> exact = holdersOfKey(number.doubleValue());
    return exact.isEmpty() ? holdersOfKey(number.floatValue()) : exact;
  }

  private List<JsonNode> holdersOfKey(Object key) {
    return byScalar.getOrDefault(key, List.of());
  }

  /** Skips empty values, which a stored element may lack. */
  private static void forEachScalar(JsonNode node, Consumer<JsonNode> action) {
    for (JsonNode value : JsonTrees.values(node)) {
      if (value.isContainer()) {
        value.forEach(child -> forEachScalar(child, action));
      } else if (!JsonTrees.isEmpty(value)) {
        action.accept(value);
      }
    }
  }
}
