package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.TypedEntry;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A result that the model knows only in part, such as a version.
 *
 * @param text describes the results that {@code test} accepts
 */
public record Expected(String text, Predicate<@Nullable Object> test) {
  /** The result of a call that returns nothing. */
  public static final String DONE = "done";

  /** Returns whether a normalized result is the expected one. Lists may nest expectations. */
  static boolean matches(@Nullable Object expected, @Nullable Object actual) {
    if (expected instanceof Expected partly) {
      return partly.test.test(actual);
    } else if (expected instanceof List<?> all && actual instanceof List<?> found) {
      return all.size() == found.size()
          && IntStream.range(0, all.size()).allMatch(i -> matches(all.get(i), found.get(i)));
    }
    return Objects.equals(expected, actual);
  }

  /** Converts typed entries to entries, and all containers to lists in iteration order. */
  static @Nullable Object normalize(@Nullable Object result) {
    return switch (result) {
      case TypedEntry<?, ?> entry ->
          new Entry((Bytes) entry.key(), (Bytes) entry.value(), entry.version());
      case Optional<?> optional -> normalize(optional.stream().toList());
      case OptionalLong optional -> optional.stream().boxed().toList();
      case Map<?, ?> map -> normalize(map.entrySet());
      case Map.Entry<?, ?> entry -> normalize(List.of(entry.getKey(), entry.getValue()));
      case Collection<?> all -> all.stream().map(Expected::normalize).toList();
      case null, default -> result;
    };
  }

  @Override
  public String toString() {
    return text;
  }
}
