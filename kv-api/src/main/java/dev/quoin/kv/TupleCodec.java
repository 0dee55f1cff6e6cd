package dev.quoin.kv;

import dev.quoin.kv.tuple.TupleReader;
import dev.quoin.kv.tuple.TupleWriter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A codec for composite keys that keeps their order: records sort by their first component, then by
 * the second, and so on. Thread-safe.
 *
 * <pre>{@code
 * record OrderId(String shop, long number) {}
 *
 * TupleCodec<OrderId> ids = TupleCodec.of(OrderId.class);
 * var orders = kv.keyspace("orders").typed(ids, JsonCodec.of(Order.class));
 * orders.stream(Scan.range(ids.prefix("oslo")));
 * }</pre>
 *
 * <p>A component may be null only with {@link #allowingNulls}, and has one of these types:
 *
 * <ul>
 *   <li>{@code long}, {@code int}, {@code short}, {@code byte}, {@code boolean}, their wrappers,
 *       {@link Bytes}, {@link java.time.Instant} and {@link java.time.LocalDate}, in natural order.
 *   <li>{@code double}, {@code float}, their wrappers and {@link java.math.BigDecimal}, by value,
 *       with NaN last. Equal numbers are one key: -0.0 is decoded as 0.0, and 9.50 as 9.5.
 *   <li>{@link java.time.LocalDateTime} and {@link java.time.OffsetDateTime}, by time. Equal
 *       instants are one key, which is decoded with the offset of UTC.
 *   <li>{@link String}, by code point, and an enum, by its <em>name</em>.
 *   <li>{@link java.util.UUID}, in the order of its text, which differs from its {@code compareTo}.
 *   <li>Another such record.
 * </ul>
 *
 * <p>The bytes are those of a FoundationDB tuple. A decimal has the user code 0x40. An instant or a
 * date-time is stored as two integers, its epoch second and nanosecond, a date as its epoch day,
 * and a nested record as its components. Names of components are not stored, so you may rename one
 * or widen an integer. Any other change of the record, or renaming an enum constant, makes stored
 * keys unreadable or misread.
 *
 * @param <T> the record type, or the type of a single component
 */
public final class TupleCodec<T> implements Codec<T> {
  /** Sorts after the type code of any further component, and before an escaped zero byte. */
  private static final Bytes END = Bytes.copyOf(new byte[] {(byte) 0xFF});

  private final Class<T> type;
  private final TupleField fields;

  private TupleCodec(Class<T> type, TupleField fields) {
    this.type = type;
    this.fields = fields;
  }

  /**
   * Returns a codec for a record class. Creating one uses reflection, so keep it.
   *
   * @throws IllegalArgumentException if a component has an unsupported type, or the record's module
   *     does not open its package to Quoin
   */
  public static <T extends Record> TupleCodec<T> of(Class<T> type) {
    return new TupleCodec<>(type, TupleField.OfRecord.of(type, List.of()));
  }

  /**
   * Returns a codec for any type that a component may have, such as {@code String.class}. A value
   * gets the same bytes as in a record, so concatenating encoded components gives their tuple.
   *
   * @throws IllegalArgumentException for the same reasons as {@link #of}
   */
  public static <T> TupleCodec<T> ofComponent(Class<T> type) {
    return new TupleCodec<>(type, TupleField.OfRecord.field("the value", type, List.of()));
  }

  /**
   * Returns a codec that also accepts null for the components of a record, at any depth, and in the
   * bounds of a range. Null sorts first, and other keys keep their bytes. A nested record whose
   * components are all null is the same key as null, and is decoded as null.
   */
  public TupleCodec<T> allowingNulls() {
    return new TupleCodec<>(type, TupleField.OfRecord.allowingNulls(fields));
  }

  /** Returns whether a key is a record with a null component, at any depth. */
  public boolean hasNull(T key) {
    return fields instanceof TupleField.OfRecord record && record.hasNull(key);
  }

  /**
   * Encodes a key.
   *
   * @throws IllegalArgumentException if a component is null, unless this codec allows that
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if a string has an unpaired
   *     surrogate
   */
  @Override
  public Bytes encode(T key) {
    TupleWriter out = new TupleWriter();
    fields.write(key, out);
    return UnsafeBytes.wrap(out.finish());
  }

  @Override
  @SuppressWarnings("unchecked") // Class.cast would reject the wrapper of a primitive type.
  public T decode(Bytes bytes) {
    TupleReader in = new TupleReader(UnsafeBytes.exactArray(bytes));
    Object key = fields.read(in);
    in.end();
    return (T) key;
  }

  /**
   * Returns the range of the keys whose first components equal the given values.
   *
   * @throws IllegalArgumentException if there are too many values, or one has the wrong type
   */
  public KeyRange prefix(@Nullable Object... leading) {
    Bytes from = encodeLeading(Arrays.asList(leading));
    return from.isEmpty() ? KeyRange.all() : KeyRange.of(from, from.concat(END));
  }

  /**
   * Returns the range between two lists of leading components, such as {@code range(List.of("oslo",
   * 2), List.of("oslo", 10))}. It includes the keys that start with {@code from}, and excludes
   * those that start with {@code to}. An empty list leaves that side unbounded.
   *
   * @throws IllegalArgumentException if there are too many values, or one has the wrong type
   */
  public KeyRange range(List<?> from, List<?> to) {
    return new KeyRange(
        from.isEmpty() ? null : encodeLeading(from), to.isEmpty() ? null : encodeLeading(to));
  }

  /**
   * Like {@link #range}, but also includes the keys that start with {@code to}. For example, {@code
   * rangeClosed(List.of("oslo", 2), List.of("oslo"))} runs from that key to the end of its prefix.
   *
   * @throws IllegalArgumentException if there are too many values, or one has the wrong type
   */
  public KeyRange rangeClosed(List<?> from, List<?> to) {
    return new KeyRange(prefix(from.toArray()).from(), prefix(to.toArray()).to());
  }

  private Bytes encodeLeading(List<?> values) {
    TupleWriter out = new TupleWriter();
    if (fields instanceof TupleField.OfRecord record) {
      record.writeLeading(values, out);
    } else if (values.size() == 1 && values.get(0) != null && fields.accepts(values.get(0))) {
      fields.write(values.get(0), out);
    } else if (!values.isEmpty()) {
      throw new IllegalArgumentException(
          "values: %s (expected: one value of type %s)".formatted(values, type.getSimpleName()));
    }
    return UnsafeBytes.wrap(out.finish());
  }

  @Override
  public String toString() {
    return "TupleCodec[" + type.getName() + "]";
  }
}
