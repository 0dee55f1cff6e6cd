package dev.quoin.kv;

import java.nio.ByteBuffer;
import java.util.function.Function;

/** A codec backed by two functions. Also defines the built-in codecs. */
record FunctionCodec<T>(
    Function<? super T, Bytes> encoder,
    Function<? super Bytes, ? extends T> decoder,
    boolean keepsOrder)
    implements Codec<T> {
  static final Codec<Bytes> BYTES = Codec.of(bytes -> bytes, bytes -> bytes);
  static final Codec<String> UTF8 = Codec.of(Bytes::utf8, FunctionCodec::decodeUtf8);
  static final Codec<Long> INT64 =
      new FunctionCodec<>(
          number -> Bytes.utf8(Long.toString(number)), FunctionCodec::decodeDecimal, false);
  static final Codec<Long> ORDERED_INT64 =
      Codec.of(
          FunctionCodec::encodeOrdered, bytes -> checkEightBytes(bytes).getLong() ^ Long.MIN_VALUE);

  @Override
  public Bytes encode(T value) {
    return encoder.apply(value);
  }

  @Override
  public T decode(Bytes bytes) {
    return decoder.apply(bytes);
  }

  private static String decodeUtf8(Bytes bytes) {
    String text = bytes.toUtf8();
    // Malformed bytes decode to U+FFFD, which could map two different keys to the same string.
    if (text.indexOf('\uFFFD') >= 0 && !Bytes.utf8(text).equals(bytes)) {
      throw new IllegalArgumentException("the bytes are not valid UTF-8");
    }
    return text;
  }

  /** Parses only the canonical form of an integer. Like Redis, it rejects "+1" and "01". */
  private static long decodeDecimal(Bytes bytes) {
    String text = bytes.toUtf8();
    long number = Long.parseLong(text);
    if (!Long.toString(number).equals(text)) {
      throw new NumberFormatException("the integer is not in canonical decimal form");
    }
    return number;
  }

  /** Flips the sign bit so that negative numbers sort first when compared as unsigned bytes. */
  private static Bytes encodeOrdered(long number) {
    return UnsafeBytes.wrap(
        ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array());
  }

  private static ByteBuffer checkEightBytes(Bytes bytes) {
    if (bytes.length() != Long.BYTES) {
      throw new IllegalArgumentException("length: " + bytes.length() + " bytes (expected: 8)");
    }
    return bytes.asByteBuffer();
  }
}
