package dev.quoin.kv.resp.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.HexFormat;
import java.util.LinkedHashMap;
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
    if (value == null) {
      return fields;
    } else if (!isHash(value)) {
      throw new CommandException(RespErrors.WRONG_TYPE);
    }
    try {
      BinaryReader in = new BinaryReader(value.slice(MARKER.length(), value.length()), "hash");
      in.format(FORMAT);
      while (in.remaining() > 0 && fields.size() < limit) {
        Bytes field = in.bytes("field", in.remaining());
        Bytes content = in.bytes("value", in.remaining());
        if (wanted.test(field)) {
          fields.put(field, content);
        }
      }
      return fields;
    } catch (KvException e) {
      throw new CommandException(RespErrors.of(e));
    }
  }

  /** Throws {@link CommandException} unless a value is a well-formed hash with a field. */
  public static void check(Bytes value) {
    if (value.length() <= MARKER.length() + 1) {
      throw new CommandException("ERR a hash must have at least one field");
    }
    decode(value, field -> false, Integer.MAX_VALUE);
  }

  public static Bytes encode(Map<Bytes, Bytes> fields) {
    BinaryWriter out = new BinaryWriter();
    for (int i = 0; i < MARKER.length(); i++) {
      out.octet(MARKER.byteAt(i) & 0xFF);
    }
    out.octet(FORMAT);
    fields.forEach((field, value) -> out.bytes(field).bytes(value));
    return out.finish();
  }
}
