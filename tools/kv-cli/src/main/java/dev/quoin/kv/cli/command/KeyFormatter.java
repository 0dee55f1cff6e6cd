package dev.quoin.kv.cli.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.Bytes;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes a key in the readable notation, which {@link KeyParser} turns back into the same bytes.
 *
 * <p>A key that consists of an optional tag in braces and a tuple in the encoding of {@link
 * dev.quoin.kv.TupleCodec} appears as {@code {shop}("orders", 17)}. Any other key appears as text
 * with escapes. The console has the same notation in {@code notation.js}.
 */
final class KeyFormatter {
  /** Control and format characters, and all separators but the space. */
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}&&[^ ]]");

  private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

  private KeyFormatter() {}

  static String format(Bytes key) {
    String tuple = asTuple(key);
    if (tuple != null) {
      return tuple;
    }
    String text = escape(key.toByteArray());
    int start = KeyParser.tagLength(text);
    if (text.startsWith("(", start)) {
      text = text.substring(0, start) + "\\x28" + text.substring(start + 1);
    }
    // The padding of a table would hide a space at either end.
    return text.replaceAll("^ | $", "\\\\x20");
  }

  /** Returns null if the key is not a tuple. */
  static @Nullable String asTuple(Bytes key) {
    byte[] bytes = key.toByteArray();
    // Some ordinary text is also a valid tuple: "&" is false, and "0" with 16 more bytes a UUID.
    String text = LosslessText.of(bytes);
    if (LosslessText.isText(text) && text.chars().noneMatch(Character::isISOControl)) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    String tag = escape(take(in, KeyParser.tagLength(new String(bytes, ISO_8859_1))));
    StringJoiner tuple = new StringJoiner(", ", tag + "(", ")");
    try {
      do {
        String component = component(in);
        if (component == null) {
          return null;
        }
        tuple.add(component);
      } while (in.hasRemaining());
    } catch (BufferUnderflowException e) {
      return null;
    }
    return tuple.toString();
  }

  private static @Nullable String component(ByteBuffer in) {
    int code = in.get() & 0xFF;
    return switch (code) {
      case KeyParser.BYTES -> "0x" + HexFormat.of().formatHex(terminated(in));
      case KeyParser.STRING -> '"' + escape(terminated(in)).replace("\"", "\\\"") + '"';
      case KeyParser.FALSE -> "false";
      case KeyParser.TRUE -> "true";
      case KeyParser.UUID_CODE -> new UUID(in.getLong(), in.getLong()).toString();
      default -> integer(in, code - KeyParser.ZERO);
    };
  }

  /**
   * Returns null unless this is the shortest encoding of a long, the one that the parser writes.
   */
  private static @Nullable String integer(ByteBuffer in, int signedLength) {
    int length = Math.abs(signedLength);
    if (length > Long.BYTES) {
      return null;
    }
    BigInteger value = new BigInteger(1, take(in, length));
    if (signedLength < 0) {
      value = value.add(BigInteger.ONE).subtract(BigInteger.ONE.shiftLeft(Byte.SIZE * length));
    }
    return value.bitLength() < Long.SIZE && KeyParser.length(value.longValue()) == length
        ? value.toString()
        : null;
  }

  private static byte[] take(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static byte[] terminated(ByteBuffer in) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    while (true) {
      byte next = in.get();
      if (next == 0) {
        if (!in.hasRemaining() || in.get(in.position()) != KeyParser.ESCAPE) {
          return content.toByteArray();
        }
        in.get();
      }
      content.write(next);
    }
  }

  /** Keeps the visible characters of UTF-8 text, but only those of ASCII in other data. */
  private static String escape(byte[] bytes) {
    String text = LosslessText.of(bytes);
    if (LosslessText.isText(text)) {
      return INVISIBLE
          .matcher(text.replace("\\", "\\\\"))
          .replaceAll(
              match -> Matcher.quoteReplacement(ESCAPES.formatHex(match.group().getBytes(UTF_8))));
    }
    StringBuilder out = new StringBuilder();
    for (byte each : bytes) {
      if (each == '\\') {
        out.append("\\\\");
      } else if (each >= ' ' && each <= '~') {
        out.append((char) each);
      } else {
        out.append("\\x").append(ESCAPES.toHexDigits(each));
      }
    }
    return out.toString();
  }
}
