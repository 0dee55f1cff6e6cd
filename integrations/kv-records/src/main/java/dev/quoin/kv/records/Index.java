package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.TupleCodec;
import java.util.Collection;
import java.util.Collections;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of an index: a name, a version, and a function from a row to the values under
 * which the row is found. Immutable.
 *
 * <p>The function must depend only on the row. It receives the row as the table's codec decodes it.
 * A value has any type that {@link TupleCodec} accepts as a component, so a record gives a compound
 * index. Its components may be null, which sorts first. A name has 1 to 64 characters from {@code
 * A-Z a-z 0-9 . _ -}. The factory methods throw {@link IllegalArgumentException} for other types
 * and names.
 *
 * <p>Equal prices or instants are one value, whatever their scale or offset, and enums sort by
 * name.
 *
 * @param <V> the type of rows
 * @param <I> the type of index values
 */
public final class Index<V, I> {
  final IndexId id;
  final boolean isUnique;
  final boolean isMulti;
  final Class<I> type;
  final TupleCodec<I> codec;
  private final Function<? super V, ? extends @Nullable Collection<? extends @Nullable I>> values;

  private Index(
      IndexId id,
      boolean isUnique,
      boolean isMulti,
      Class<I> type,
      Function<? super V, ? extends @Nullable Collection<? extends @Nullable I>> values) {
    this.id = id;
    this.isUnique = isUnique;
    this.isMulti = isMulti;
    this.type = type;
    this.codec = Keys.codec(id.toString(), type).allowingNulls();
    this.values = requireNonNull(values, "values");
  }

  /** Declares an index with one value for each row. A row whose value is null is left out. */
  public static <V, I> Index<V, I> of(
      String name, Class<I> type, Function<? super V, ? extends @Nullable I> value) {
    return single(name, false, type, value);
  }

  /**
   * Like {@link #of}, but no two rows may have the same value. Any number of them may have null, or
   * a record with a null component.
   *
   * <p>While the index is being built, or catches up with the writes of processes that lack it, the
   * check costs a write one or two more requests.
   *
   * <p>If the {@linkplain #version(int) version} is raised on a large table, a write of a new value
   * fails with {@code UNAVAILABLE} until the build ends. To avoid that pause, declare both versions
   * for one release.
   */
  public static <V, I> Index<V, I> unique(
      String name, Class<I> type, Function<? super V, ? extends @Nullable I> value) {
    return single(name, true, type, value);
  }

  /**
   * Declares an index with any number of values for each row. Nulls and repetitions are ignored.
   */
  public static <V, I> Index<V, I> multi(
      String name,
      Class<I> type,
      Function<? super V, ? extends @Nullable Collection<? extends @Nullable I>> values) {
    return new Index<V, I>(new IndexId(name, 1), false, true, type, values);
  }

  private static <V, I> Index<V, I> single(
      String name,
      boolean isUnique,
      Class<I> type,
      Function<? super V, ? extends @Nullable I> value) {
    requireNonNull(value, "value");
    return new Index<V, I>(
        new IndexId(name, 1),
        isUnique,
        false,
        type,
        row -> Collections.singleton(value.apply(row)));
  }

  /**
   * Returns this index with another version; the default is 1. <b>Raise the version whenever the
   * function or the type changes</b>, so that the table builds the index again.
   *
   * @throws IllegalArgumentException if the version is not positive
   */
  public Index<V, I> version(int version) {
    return new Index<V, I>(new IndexId(id.name(), version), isUnique, isMulti, type, values);
  }

  /** Returns the version. */
  public int version() {
    return id.version();
  }

  /** Returns the name. */
  public String name() {
    return id.name();
  }

  /**
   * Passes on each encoded value of a row. One that other rows may share ends with the row's ID.
   */
  void forEachValue(V row, Bytes rowId, Consumer<Bytes> action) {
    var all = values.apply(row);
    if (all != null) {
      for (I value : all) {
        if (value != null) {
          Bytes encoded = codec.encode(value);
          action.accept(isUnique && !codec.hasNull(value) ? encoded : encoded.concat(rowId));
        }
      }
    }
  }

  @Override
  public String toString() {
    return id.toString();
  }
}
