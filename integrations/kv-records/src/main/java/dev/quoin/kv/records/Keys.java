package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.internal.text.Escapes;
import java.util.regex.Pattern;

/** Builds keys and ranges from tuple components. */
final class Keys {
  /** The longest key that a keyspace accepts. */
  static final int MAX_BYTES = 480;

  static final TupleCodec<String> TEXT = TupleCodec.ofComponent(String.class);
  static final TupleCodec<Long> NUMBER = TupleCodec.ofComponent(Long.class);

  /** Excludes the separators "/" and "#" of the first component of a key. */
  static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  /** Sorts after the first byte of every component. */
  private static final Bytes END = Bytes.copyOf(new byte[] {(byte) 0xFF});

  private Keys() {}

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  static String checkName(String kind, String name) {
    if (!isName(name)) {
      throw new IllegalArgumentException(
          "%s name: \"%s\" (expected: 1 to 64 characters from A-Z a-z 0-9 . _ -)"
              .formatted(kind, Escapes.of(name)));
    }
    return name;
  }

  /** Returns the codec of a declared type, or fails with a message that begins with its owner. */
  static <T> TupleCodec<T> codec(String owner, Class<T> type) {
    try {
      return TupleCodec.ofComponent(type);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(owner + ": " + e.getMessage(), e);
    }
  }

  /** Returns the first key after all tuples that begin with the components of {@code prefix}. */
  static Bytes end(Bytes prefix) {
    return prefix.concat(END);
  }

  static KeyRange under(Bytes prefix) {
    return KeyRange.of(prefix, end(prefix));
  }

  static Bytes withoutPrefix(Bytes prefix, Bytes key) {
    return key.slice(prefix.length(), key.length());
  }
}
