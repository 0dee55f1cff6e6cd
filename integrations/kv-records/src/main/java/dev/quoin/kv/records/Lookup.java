package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.TupleCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Selects rows by their values in an index, or by their keys. Thread-safe. {@link Selection} states
 * the guarantees.
 *
 * @param <I> the type of the values to look up
 * @param <K> the type of keys
 * @param <V> the type of rows
 */
public final class Lookup<I, K, V> {
  /** Sorts after a null component, whose type code is 0, and before any other. */
  private static final Bytes AFTER_NULL = Bytes.copyOf(new byte[] {1});

  private final TableReader<K, V> table;
  private final Bytes base;
  private final Class<?> type;
  private final TupleCodec<?> codec;
  private final Selection.Finder<V> finder;

  /** The components that {@link #within} has fixed. */
  private final List<@Nullable Object> fixed;

  /** Whether a value of this lookup is a whole value of the index, not one component. */
  private final boolean isWhole;

  /** Encodes a value, after any fixed components. */
  private final Function<I, Bytes> encoder;

  private Lookup(
      TableReader<K, V> table,
      Bytes base,
      Class<?> type,
      TupleCodec<?> codec,
      Selection.Finder<V> finder,
      @Nullable List<@Nullable Object> fixed,
      Function<I, Bytes> encoder) {
    this.table = table;
    this.base = base;
    this.type = type;
    this.codec = codec;
    this.finder = finder;
    this.fixed = fixed == null ? List.of() : fixed;
    this.isWhole = fixed == null;
    this.encoder = encoder;
  }

  static <I, K, V> Lookup<I, K, V> of(
      TableReader<K, V> table,
      Bytes base,
      Class<I> type,
      TupleCodec<I> codec,
      Selection.Finder<V> finder) {
    return new Lookup<>(table, base, type, codec, finder, null, codec::encode);
  }

  /** Returns the row with a value. If there are several, returns the one with the lowest key. */
  public Optional<Row<K, V>> find(I value) {
    return equalTo(value).first(1).stream().findFirst();
  }

  /** Returns a page of the rows with a value; see {@link Selection#page}. */
  public ResultPage<Row<K, V>> page(I value, int size, @Nullable String token) {
    return equalTo(value).page(size, token);
  }

  /** Selects the rows with a value. */
  public Selection<K, V> equalTo(I value) {
    ScanWindow window = new ScanWindow(Keys.under(key(value)), false, null);
    return new Selection<>(table, isWhole ? finder.forOneValue() : finder, window);
  }

  /**
   * Selects the rows whose value is a record with these leading components, or a string that starts
   * with this text.
   *
   * @throws IllegalArgumentException if there are too many arguments, or one has the wrong type
   */
  public Selection<K, V> prefix(@Nullable Object... leading) {
    Bytes key = base.concat(encodeLeading(with(fixed, leading)));
    if (key.equals(base)) {
      return all();
    }
    boolean isText =
        isWhole ? type == String.class : leading.length == 1 && leading[0] instanceof String;
    // The last byte of an encoded string marks its end.
    return select(isText ? KeyRange.prefix(key.slice(0, key.length() - 1)) : Keys.under(key));
  }

  /**
   * Selects the values from {@code from} (inclusive) to {@code to} (exclusive). Null is no bound.
   */
  public Selection<K, V> range(@Nullable I from, @Nullable I to) {
    return select(KeyRange.of(lowerBound(from, to), to == null ? Keys.end(start()) : key(to)));
  }

  /** Selects the values from {@code from} to {@code to}, both inclusive. Null is no bound. */
  public Selection<K, V> rangeClosed(@Nullable I from, @Nullable I to) {
    return select(KeyRange.of(lowerBound(from, to), Keys.end(to == null ? start() : key(to))));
  }

  /**
   * Returns a lookup by the next component of a record, among the values with these leading
   * components: {@code by(ownerAndTime).within("ann").range(monday, friday)}. As in SQL, a range
   * with a bound leaves out the values in which that component is null.
   *
   * @throws IllegalArgumentException if the values are not records, there are too many arguments,
   *     or one has the wrong type. The same applies to the values that the result is given
   */
  public Lookup<Object, K, V> within(@Nullable Object... leading) {
    if (!type.isRecord()) {
      throw new IllegalArgumentException(
          "%s: within needs values that are records, but these are of type %s"
              .formatted(table, type.getSimpleName()));
    }
    List<@Nullable Object> all = with(fixed, leading);
    var _ = encodeLeading(all);
    return new Lookup<>(
        table, base, type, codec, finder, all, next -> encodeLeading(with(all, next)));
  }

  /** Selects all rows that have a value. */
  public Selection<K, V> all() {
    return range(null, null);
  }

  private Bytes key(I value) {
    return base.concat(encoder.apply(requireNonNull(value, "value")));
  }

  private Bytes lowerBound(@Nullable I from, @Nullable I to) {
    if (from != null) {
      return key(from);
    }
    return isWhole || to == null ? start() : start().concat(AFTER_NULL);
  }

  private Bytes start() {
    return fixed.isEmpty() ? base : base.concat(encodeLeading(fixed));
  }

  private Bytes encodeLeading(List<@Nullable Object> components) {
    return Objects.requireNonNullElse(codec.prefix(components.toArray()).from(), Bytes.EMPTY);
  }

  private static List<@Nullable Object> with(
      List<@Nullable Object> first, @Nullable Object... more) {
    List<@Nullable Object> all = new ArrayList<>(first);
    all.addAll(Arrays.asList(more));
    return all;
  }

  private Selection<K, V> select(KeyRange range) {
    return new Selection<>(table, finder, new ScanWindow(range, false, null));
  }
}
