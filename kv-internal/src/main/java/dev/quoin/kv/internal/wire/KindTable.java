package dev.quoin.kv.internal.wire;

import dev.quoin.kv.spi.internal.Internal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The encodings of the records of a sealed type. Each row gives one kind of message its number, its
 * class, and the writer and reader of its fields. A message is encoded as its number, in one byte,
 * and its fields. Numbers are never reused.
 *
 * <p>A codec adds all rows while its class is initialized. The table is thread-safe from then on.
 *
 * @param <T> the sealed type
 * @param <W> the output
 * @param <R> the input
 */
@Internal
public final class KindTable<T, W, R> {
  private record Row<M, W, R>(
      int number,
      Class<M> type,
      Predicate<M> when,
      BiConsumer<W, M> writer,
      Function<R, M> reader) {
    boolean tryWrite(W out, Object message, ObjIntConsumer<W> numbers) {
      M typed = type.cast(message);
      if (!when.test(typed)) {
        return false;
      }
      numbers.accept(out, number);
      writer.accept(out, typed);
      return true;
    }
  }

  private final Class<T> root;
  private final ObjIntConsumer<W> numbers;
  private final List<@Nullable Row<? extends T, W, R>> byNumber = new ArrayList<>();
  private final Map<Class<?>, List<Row<? extends T, W, R>>> byType = new HashMap<>();

  /** Creates an empty table, which writes the number of a kind with {@code numbers}. */
  public KindTable(Class<T> root, ObjIntConsumer<W> numbers) {
    this.root = root;
    this.numbers = numbers;
  }

  /** Adds a row. */
  public <M extends T> void add(
      int number, Class<M> type, BiConsumer<W, M> writer, Function<R, M> reader) {
    addIf(number, type, message -> true, writer, reader);
  }

  /** Adds the row of a message without fields. */
  public <M extends T> void addEmpty(int number, Class<M> type, M message) {
    add(number, type, (out, _) -> {}, in -> message);
  }

  /** Adds a row for some messages of a class. The first row that accepts a message encodes it. */
  public <M extends T> void addIf(
      int number,
      Class<M> type,
      Predicate<M> when,
      BiConsumer<W, M> writer,
      Function<R, M> reader) {
    while (byNumber.size() <= number) {
      byNumber.add(null);
    }
    Row<M, W, R> row = new Row<>(number, type, when, writer, reader);
    if (byNumber.set(number, row) != null) {
      throw new IllegalArgumentException("two rows have the number " + number);
    }
    byType.computeIfAbsent(type, _ -> new ArrayList<>()).add(row);
  }

  /** Writes a message's number and fields, or throws IllegalArgumentException if it has no row. */
  public void write(W out, T message) {
    for (Row<? extends T, W, R> row : byType.getOrDefault(message.getClass(), List.of())) {
      if (row.tryWrite(out, message, numbers)) {
        return;
      }
    }
    throw new IllegalArgumentException(
        "this format does not support " + message.getClass().getSimpleName());
  }

  /**
   * Reads the fields that follow a number.
   *
   * @param malformed turns a text such as "16 (expected: 1 to 15)" into the failure for a number
   *     that has no row
   */
  public T read(R in, int number, Function<String, RuntimeException> malformed) {
    Row<? extends T, W, R> row = row(number);
    if (row == null) {
      throw malformed.apply(number + " (expected: 1 to " + (byNumber.size() - 1) + ")");
    }
    return row.reader().apply(in);
  }

  /** Returns whether a number belongs to one of some classes. */
  public boolean isOneOf(int number, Set<Class<?>> types) {
    Row<? extends T, W, R> row = row(number);
    return row != null && types.contains(row.type());
  }

  private @Nullable Row<? extends T, W, R> row(int number) {
    return number < byNumber.size() ? byNumber.get(number) : null;
  }

  /** Returns the records of the sealed type that have no row, which the compiler cannot check. */
  public Set<Class<?>> withoutRow() {
    Set<Class<?>> records = new HashSet<>();
    collectRecords(root, records);
    records.removeAll(byType.keySet());
    return records;
  }

  private static void collectRecords(Class<?> type, Set<Class<?>> records) {
    if (!type.isSealed()) {
      records.add(type);
      return;
    }
    for (Class<?> permitted : type.getPermittedSubclasses()) {
      collectRecords(permitted, records);
    }
  }
}
