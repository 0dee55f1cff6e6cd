package dev.quoin.kv.resp.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The storage format of a Redis hash, which is the value of one entry: {@link #MARKER}, the format
 * number 1, and then each field and its value as length-prefixed bytes, in insertion order. Any
 * value without the marker is a string.
 */
public final class Hash {
  /** Not valid UTF-8, and long enough that binary data does not start with it by chance. */
  private static final Bytes MARKER =
      Bytes.copyOf(HexFormat.of().parseHex("f551484153480d0a9c3be1d7"));

  private static final int FORMAT = 1;

  /** The error for a string that would be mistaken for a hash. */
  public static final String RESERVED =
      "ERR a string must not start with the 12 bytes that mark a hash";

  private static final Bytes WITHOUT_FIELDS =
      MARKER.concat(new BinaryWriter().octet(FORMAT).finish());

  /**
   * The result of {@link #edit}.
   *
   * @param value the new value, or null if no field is left
   * @param found the number of the given fields that existed
   */
  public record Edited(@Nullable Bytes value, int found) {}

  private Hash() {}

  /** Returns whether a stored value is a hash; false for null. */
  public static boolean isHash(@Nullable Bytes value) {
    return value != null && value.startsWith(MARKER);
  }

  /** Returns the name that {@code TYPE} reports for a stored value, or for null. */
  public static String typeOf(@Nullable Bytes value) {
    return value == null ? "none" : isHash(value) ? "hash" : "string";
  }

  /** Returns {@code value}, or throws {@link CommandException} if it cannot be a string. */
  public static Bytes checkString(Bytes value) {
    if (isHash(value)) {
      throw new CommandException(RESERVED);
    }
    return value;
  }

  /**
   * Returns the fields of a stored value as a new modifiable map, which is empty for null.
   *
   * @throws CommandException if the value is a string or cannot be decoded
   */
  public static Map<Bytes, Bytes> decode(@Nullable Bytes value) {
    return decode(value, field -> true, Integer.MAX_VALUE);
  }

  /**
   * Like {@link #decode(Bytes)}, but keeps only wanted fields and stops after {@code limit} of
   * them.
   */
  public static Map<Bytes, Bytes> decode(
      @Nullable Bytes value, Predicate<Bytes> wanted, int limit) {
    Map<Bytes, Bytes> fields = new LinkedHashMap<>();
    for (HashCursor cursor = cursor(value); fields.size() < limit && cursor.next(); ) {
      Bytes field = cursor.field();
      if (wanted.test(field)) {
        fields.put(field, cursor.value());
      }
    }
    return fields;
  }

  /** Returns the value of a field, or null. Throws as {@link #decode(Bytes)} does. */
  public static @Nullable Bytes get(@Nullable Bytes value, Bytes field) {
    for (HashCursor cursor = cursor(value); cursor.next(); ) {
      if (cursor.isAt(field)) {
        return cursor.value();
      }
    }
    return null;
  }

  /** Returns the number of fields. Throws as {@link #decode(Bytes)} does. */
  public static int size(@Nullable Bytes value) {
    int size = 0;
    for (HashCursor cursor = cursor(value); cursor.next(); ) {
      size++;
    }
    return size;
  }

  /**
   * Sets fields, or deletes those whose new value is null. It copies the other fields without
   * decoding them, and appends new ones in the given order. Throws as {@link #decode(Bytes)} does.
   */
  public static Edited edit(@Nullable Bytes value, Map<Bytes, @Nullable Bytes> changes) {
    Bytes old = value == null ? WITHOUT_FIELDS : value;
    Map<Bytes, @Nullable Bytes> left = new LinkedHashMap<>(changes);
    // A comparison is much faster than a lookup, and most commands have one field.
    Bytes only = left.size() == 1 ? left.keySet().iterator().next() : null;
    List<Bytes> parts = new ArrayList<>();
    int copied = 0;
    for (HashCursor cursor = cursor(old); !left.isEmpty() && cursor.next(); ) {
      if (only == null ? left.containsKey(cursor.field()) : cursor.isAt(only)) {
        parts.add(old.slice(copied, old.length() - cursor.bytesFromField()));
        parts.add(encode(cursor.field(), left.remove(cursor.field())));
        copied = old.length() - cursor.bytesAfterValue();
      }
    }
    parts.add(old.slice(copied, old.length()));
    left.forEach((field, content) -> parts.add(encode(field, content)));
    ByteBuffer joined = ByteBuffer.allocate(parts.stream().mapToInt(Bytes::length).sum());
    parts.forEach(part -> joined.put(part.asByteBuffer()));
    return new Edited(
        joined.capacity() == WITHOUT_FIELDS.length() ? null : UnsafeBytes.wrap(joined.array()),
        changes.size() - left.size());
  }

  private static Bytes encode(Bytes field, @Nullable Bytes content) {
    return content == null ? Bytes.EMPTY : new BinaryWriter().bytes(field).bytes(content).finish();
  }

  private static HashCursor cursor(@Nullable Bytes value) {
    if (value == null) {
      return new HashCursor(Bytes.EMPTY);
    } else if (!isHash(value)) {
      throw new CommandException(RespErrors.WRONG_TYPE);
    }
    try {
      new BinaryReader(value.slice(MARKER.length(), value.length()), "hash").format(FORMAT);
    } catch (KvException e) {
      throw new CommandException(RespErrors.of(e));
    }
    return new HashCursor(value.slice(WITHOUT_FIELDS.length(), value.length()));
  }

  /**
   * Throws {@link CommandException} unless a value is a hash that commands could have written: with
   * a field, without a repeated one, and with the shortest lengths.
   */
  public static void check(Bytes value) {
    if (value.length() <= WITHOUT_FIELDS.length()) {
      throw new CommandException("ERR a hash must have at least one field");
    } else if (!encode(decode(value)).equals(value)) {
      throw new CommandException("ERR malformed hash: it repeats a field, or pads a length");
    }
  }

  public static Bytes encode(Map<Bytes, Bytes> fields) {
    BinaryWriter out = new BinaryWriter();
    fields.forEach((field, value) -> out.bytes(field).bytes(value));
    return WITHOUT_FIELDS.concat(out.finish());
  }
}
