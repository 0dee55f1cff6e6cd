package dev.quoin.kv.json;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;

/**
 * Reads a value with its {@linkplain ReadOnlyProperties read-only properties}, unless that spoils
 * it. A class may derive such a property, as when a setter adds up a total, and setting it too
 * would then count twice. So the stored JSON decides. If the value does not match that, it is read
 * again without those properties. That result stands if it has them all the same, or if it has
 * something else that the first one lacks. Thread-safe.
 */
final class WholeReader<T> {
  /**
   * A value that has been read.
   *
   * @param lost the name of a read-only property that it lacks, or null
   */
  record Result<T>(T value, @Nullable String lost) {}

  /** A scalar, and the names that lead to it. The elements of an array have the same names. */
  private record Leaf(List<String> path, JsonNode value) {}

  private final Mappers mappers;
  private final JavaType type;
  private final Sighting sighting = new Sighting();
  private final ObjectReader whole;
  private final LostProperties classes;
  private final Function<T, @Nullable Bytes> write;

  /** {@code write} returns null for a value that it cannot write. */
  WholeReader(
      Mappers mappers, JavaType type, LostProperties classes, Function<T, @Nullable Bytes> write) {
    this.mappers = mappers;
    this.type = type;
    this.whole = sighting.observe(mappers.whole().readerFor(type));
    this.classes = classes;
    this.write = write;
  }

  /** Throws if a value that was read from JSON lacks a collection that the mapper cannot fill. */
  void requireFilled(T value, Bytes json) {
    if (sighting.hasOccurred()) {
      mappers.unfilled().check(mappers.whole(), classes, value, json);
    }
  }

  Result<T> read(Bytes json) {
    T with;
    try {
      with = read(whole, json);
    } catch (JacksonException e) {
      T without = readSkipping(json);
      if (without == null) {
        throw e;
      }
      return skipped(without, missing(json, write.apply(without)));
    }
    ReadOnlyProperties readOnly = mappers.readOnly();
    if (!sighting.hasOccurred() || readOnly.namesIn(classes.objectsIn(with).keySet()).isEmpty()) {
      return new Result<>(with, null);
    }
    Bytes written = write.apply(with);
    T without = json.equals(written) ? null : readSkipping(json);
    if (without == null) {
      return new Result<>(with, null);
    }
    Map<Leaf, Integer> missingWithout = missing(json, write.apply(without));
    boolean isSpoiled =
        missing(json, written).entrySet().stream()
            .anyMatch(each -> each.getValue() > missingWithout.getOrDefault(each.getKey(), 0));
    Result<T> skipped = skipped(without, missingWithout);
    return isSpoiled || skipped.lost == null ? skipped : new Result<>(with, null);
  }

  private Result<T> skipped(T value, Map<Leaf, Integer> missing) {
    Set<String> names = mappers.readOnly().namesIn(classes.objectsIn(value).keySet());
    return new Result<>(
        value,
        missing.keySet().stream()
            .flatMap(leaf -> leaf.path.stream())
            .filter(names::contains)
            .min(String::compareTo)
            .orElse(null));
  }

  /**
   * Counts the leaves of the stored JSON that another lacks. The order of a set does not matter.
   */
  private Map<Leaf, Integer> missing(Bytes stored, @Nullable Bytes other) {
    Map<Leaf, Integer> counts = new HashMap<>();
    if (!stored.equals(other)) {
      count(JsonTrees.read(mappers.whole(), stored), List.of(), 1, counts);
      if (other != null) {
        count(JsonTrees.read(mappers.whole(), other), List.of(), -1, counts);
      }
      counts.values().removeIf(count -> count <= 0);
    }
    return counts;
  }

  private static void count(JsonNode node, List<String> path, int sign, Map<Leaf, Integer> counts) {
    if (node.isObject()) {
      for (Map.Entry<String, JsonNode> property : node.properties()) {
        List<String> longer = new ArrayList<>(path);
        longer.add(property.getKey());
        count(property.getValue(), Collections.unmodifiableList(longer), sign, counts);
      }
    } else if (node.isArray()) {
      node.forEach(element -> count(element, path, sign, counts));
    } else {
      counts.merge(new Leaf(path, node), sign, Integer::sum);
    }
  }

  /** Returns null if the value is unreadable without its read-only properties. */
  private @Nullable T readSkipping(Bytes json) {
    try {
      return mappers.readOnly().isEmpty() ? null : read(mappers.skipping().readerFor(type), json);
    } catch (JacksonException e) {
      return null;
    }
  }

  private T read(ObjectReader reader, Bytes json) {
    return reader.readValue(UnsafeBytes.array(json), UnsafeBytes.offset(json), json.length());
  }
}
