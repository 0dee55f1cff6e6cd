package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.TupleCodec;
import java.util.Optional;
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
  private final TableLayout<K, V> schema;
  private final Bytes base;
  private final Class<I> type;
  private final TupleCodec<I> codec;
  private final Selection.Finder<V> finder;

  Lookup(
      TableLayout<K, V> schema,
      Bytes base,
      Class<I> type,
      TupleCodec<I> codec,
      Selection.Finder<V> finder) {
    this.schema = schema;
    this.base = base;
    this.type = type;
    this.codec = codec;
    this.finder = finder;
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
    return select(Keys.under(key(value)));
  }

  /**
   * Selects the rows whose value is a record with these leading components, or a string that starts
   * with this text.
   *
   * @throws IllegalArgumentException if there are too many arguments, or one has the wrong type
   */
  public Selection<K, V> prefix(@Nullable Object... leading) {
    Bytes encoded = codec.prefix(leading).from();
    if (encoded == null) {
      return all();
    }
    Bytes key = base.concat(encoded);
    // The last byte of an encoded string marks its end.
    return select(
        type == String.class ? KeyRange.prefix(key.slice(0, key.length() - 1)) : Keys.under(key));
  }

  /**
   * Selects the values from {@code from} (inclusive) to {@code to} (exclusive). Null is no bound.
   */
  public Selection<K, V> range(@Nullable I from, @Nullable I to) {
    return select(
        KeyRange.of(from == null ? base : key(from), to == null ? Keys.end(base) : key(to)));
  }

  /** Selects all rows that have a value. */
  public Selection<K, V> all() {
    return range(null, null);
  }

  private Bytes key(I value) {
    return base.concat(codec.encode(requireNonNull(value, "value")));
  }

  private Selection<K, V> select(KeyRange range) {
    return new Selection<>(schema, finder, new ScanWindow(range, false, null));
  }
}
