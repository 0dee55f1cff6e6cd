package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One line of a program. It is valid in any state, so that any other step can be removed.
 *
 * @param action calls the store and the model, and throws if they differ
 * @param shorter returns the variants of this step that lack one of its parts
 */
public record Step(String text, Consumer<Run> action, Supplier<List<Step>> shorter) {
  private static final int MAX_SHOWN_BYTES = 24;

  public Step(String text, Consumer<Run> action) {
    this(text, action, List::of);
  }

  /** Creates a step from parts, such as the writes of a batch, that can be removed one by one. */
  static <P> Step ofParts(List<P> parts, Function<List<P>, Step> create) {
    Step whole = create.apply(parts);
    return new Step(
        whole.text,
        whole.action,
        () -> {
          List<Step> variants = new ArrayList<>();
          for (int i = 0; parts.size() > 1 && i < parts.size(); i++) {
            List<P> rest = new ArrayList<>(parts);
            rest.remove(i);
            variants.add(ofParts(rest, create));
          }
          return variants;
        });
  }

  /** Formats a method call. */
  public static String call(String method, Object... arguments) {
    return Stream.of(arguments)
        .map(Step::show)
        .collect(Collectors.joining(", ", method + "(", ")"));
  }

  /** Formats an argument or a result, and abbreviates long keys and values. */
  static String show(@Nullable Object value) {
    return switch (value) {
      case Bytes bytes when bytes.length() > MAX_SHOWN_BYTES ->
          "%s... (%s bytes)".formatted(bytes.slice(0, 6), bytes.length());
      case Entry entry -> show(entry.key()) + "=" + show(entry.value()) + "@" + entry.version();
      case KeyRange range -> show(range.from()) + ".." + show(range.to());
      case List<?> list -> list.stream().map(Step::show).toList().toString();
      case null, default -> String.valueOf(value);
    };
  }
}
