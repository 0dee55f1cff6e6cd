package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A map that knows which values each row may have had in an interval of a logical clock. */
final class RowHistory {
  /** A write, which may take effect at any later time unless it is acknowledged or withdrawn. */
  final class Write {
    private final Optional<Order> value;
    private final long began = tick();
    private long ended = Long.MAX_VALUE;
    private boolean isWithdrawn;

    private Write(@Nullable Order value) {
      this.value = Optional.ofNullable(value);
    }

    void acknowledge() {
      ended = tick();
    }

    void withdraw() {
      isWithdrawn = true;
    }
  }

  private final Map<Long, List<Write>> writes = new TreeMap<>();
  private long ticks;
  private long requiredRows;

  long tick() {
    return ++ticks;
  }

  Write begin(long key, @Nullable Order value) {
    Write write = new Write(value);
    writes.computeIfAbsent(key, first -> new ArrayList<>()).add(write);
    return write;
  }

  /**
   * Checks a lookup of the values that {@code matches} accepts, which ran from {@code began} to
   * now.
   */
  void check(
      long began,
      List<Row<Long, Order>> found,
      Function<Order, String> field,
      Predicate<String> matches) {
    Set<Long> keys = new HashSet<>();
    for (Row<Long, Order> row : found) {
      assertThat(matches.test(field.apply(row.value()))).as("%s does not match", row).isTrue();
      assertThat(valuesSince(row.key(), began))
          .as("stale row %s", row)
          .contains(Optional.of(row.value()));
      keys.add(row.key());
    }
    for (long key : writes.keySet()) {
      List<Optional<String>> values =
          valuesSince(key, began).stream().map(row -> row.map(field)).distinct().toList();
      if (values.size() == 1 && values.get(0).filter(matches).isPresent()) {
        assertThat(keys.contains(key)).as("row %s with %s is missing", key, values).isTrue();
        requiredRows++;
      }
    }
  }

  /** Returns the keys whose rows have satisfied a condition from {@code began} until now. */
  List<Long> always(long began, Predicate<Order> condition) {
    return writes.keySet().stream()
        .filter(key ->
            valuesSince(key, began).stream().allMatch(row -> row.filter(condition).isPresent()))
        .toList();
  }

  /**
   * Returns whether a write other than {@code own} may have left a row that satisfies a condition.
   */
  boolean mayHaveHad(long key, long began, Order own, Predicate<Order> condition) {
    return valuesSince(key, began).stream()
        .flatMap(Optional::stream)
        .filter(row -> !row.equals(own))
        .anyMatch(condition);
  }

  /** Returns how many rows may have satisfied a condition at some time since {@code began}. */
  long countEver(long began, Predicate<Order> condition) {
    return writes.keySet().stream()
        .filter(
            key -> valuesSince(key, began).stream().flatMap(Optional::stream).anyMatch(condition))
        .count();
  }

  /** Returns how many rows the checked lookups had to find. */
  long requiredRows() {
    return requiredRows;
  }

  private List<Optional<Order>> valuesSince(long key, long time) {
    List<Write> all = requireNonNull(writes.get(key));
    long overwrittenUpTo =
        all.stream().filter(it -> it.ended < time).mapToLong(it -> it.began).max().orElse(0);
    return all.stream()
        .filter(it -> !it.isWithdrawn && it.ended > overwrittenUpTo)
        .map(it -> it.value)
        .toList();
  }
}
