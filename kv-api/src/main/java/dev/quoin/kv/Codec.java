package dev.quoin.kv;

import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Converts keys or values to and from bytes, for use with {@link Keyspace#typed}. Implementations
 * must be thread-safe.
 *
 * <p>A codec for keys must encode unequal keys to different bytes. Entries are sorted by the
 * encoded bytes, not by the natural order of the key type. For composite keys, use {@link
 * TupleCodec}.
 *
 * @param <T> the type that this codec converts
 */
public interface Codec<T> {
  /** Encodes {@code value}. Any exception propagates unchanged to the caller of the keyspace. */
  Bytes encode(T value);

  /**
   * Decodes {@code bytes}. If this method throws a runtime exception or returns null, the keyspace
   * operation fails with {@link ErrorCode#INVALID_ARGUMENT} and names the keyspace and the key.
   */
  T decode(Bytes bytes);

  /**
   * Decodes {@code stored}, applies {@code change} once, and encodes the result in its place. A
   * codec whose decoding skips data, such as a field that a later release has added, overrides this
   * to keep that data. An update of a table's row calls it.
   *
   * <p>{@code change} may modify its argument. Its exceptions propagate unchanged.
   */
  default Bytes rewrite(Bytes stored, UnaryOperator<T> change) {
    return encode(change.apply(decode(stored)));
  }

  /**
   * Returns false if encoded values are known not to sort as the values do. {@link
   * TypedKeyspace#range} and {@link TypedKeyspace#prefix} then fail.
   */
  default boolean keepsOrder() {
    return true;
  }

  /** Returns a codec built from two functions: {@code Codec.of(Order::toBytes, Order::parse)}. */
  static <T> Codec<T> of(
      Function<? super T, Bytes> encode, Function<? super Bytes, ? extends T> decode) {
    return new FunctionCodec<>(encode, decode, true);
  }

  /**
   * Returns a codec for another type that converts to and from this codec's type. For example,
   * {@code Codec.utf8().map(UUID::fromString, UUID::toString)} stores UUIDs as text.
   *
   * @param read applied after decoding
   * @param write applied before encoding
   */
  default <U> Codec<U> map(
      Function<? super T, ? extends U> read, Function<? super U, ? extends T> write) {
    return new MappedCodec<>(this, read, write);
  }

  /** Returns a UTF-8 codec that rejects malformed input. As keys, strings sort by code point. */
  static Codec<String> utf8() {
    return FunctionCodec.UTF8;
  }

  /** Returns the identity codec. */
  static Codec<Bytes> bytes() {
    return FunctionCodec.BYTES;
  }

  /**
   * Returns a codec that stores integers as decimal text, the format of {@link Keyspace#increment}
   * and of Redis counters. As keys, these sort as text (10 before 9); use {@link #orderedInt64} for
   * numeric order.
   */
  static Codec<Long> int64() {
    return FunctionCodec.INT64;
  }

  /** Returns a codec that stores integers in 8 bytes. As keys, these sort numerically. */
  static Codec<Long> orderedInt64() {
    return FunctionCodec.ORDERED_INT64;
  }
}
