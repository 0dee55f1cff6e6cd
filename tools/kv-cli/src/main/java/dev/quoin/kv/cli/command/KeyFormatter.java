package dev.quoin.kv.cli.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.internal.text.Utf8;
import dev.quoin.kv.tuple.TupleReader;
import dev.quoin.kv.tuple.TupleReader.Kind;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Predicate;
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
    String text = Utf8.decode(key);
    if (text != null && text.chars().noneMatch(Character::isISOControl)) {
      return null;
    }
    int start = KeyParser.tagLength(new String(bytes, ISO_8859_1));
    TupleReader in = new TupleReader(Arrays.copyOfRange(bytes, start, bytes.length));
    StringJoiner tuple = new StringJoiner(", ", escape(Arrays.copyOf(bytes, start)) + "(", ")");
    try {
      // Binary numbers begin like a null, and text may begin like a float (" ") or a double ("!").
      Kind first = in.peek();
      if (first == Kind.NULL || (text != null && (first == Kind.FLOAT || first == Kind.DOUBLE))) {
        return null;
      }
      do {
        tuple.add(component(in));
      } while (in.hasNext());
    } catch (IllegalArgumentException notATuple) {
      return null;
    }
    return tuple.toString();
  }

  private static String component(TupleReader in) {
    return switch (in.peek()) {
      case NULL -> {
        in.skipNulls(1);
        yield "null";
      }
      case FLOAT -> {
        float value = in.float32();
        yield shortest(value, digits -> (float) Double.parseDouble(digits) == value) + "f";
      }
      case DOUBLE -> {
        double value = in.float64();
        yield shortest(value, digits -> Double.parseDouble(digits) == value) + "d";
      }
      case DECIMAL -> decimal(in.decimal());
      case BYTES -> "0x" + HexFormat.of().formatHex(in.bytes());
      case STRING -> '"' + escape(in.string()).replace("\"", "\\\"") + '"';
      case INTEGER -> Long.toString(in.integer(Long.MIN_VALUE, Long.MAX_VALUE));
      case FLAG -> Boolean.toString(in.flag());
      case UUID -> in.uuid().toString();
    };
  }

  /** Rounds to the fewest digits that identify a number. {@code toString} varies between JDKs. */
  private static String shortest(double value, Predicate<String> identifies) {
    if (!Double.isFinite(value)) {
      return Double.toString(value);
    }
    for (int precision = 1; ; precision++) {
      String digits = decimal(new BigDecimal(value).round(new MathContext(precision)));
      if (identifies.test(digits)) {
        return digits;
      }
    }
  }

  /** Writes a number with a point, and with an exponent where JavaScript would. */
  private static String decimal(BigDecimal value) {
    BigDecimal number = value.stripTrailingZeros();
    long exponent = number.precision() - 1L - number.scale();
    return exponent >= -6 && exponent <= 20
        ? number.setScale(Math.max(1, number.scale())).toPlainString()
        : decimal(new BigDecimal(number.unscaledValue(), number.precision() - 1)) + "e" + exponent;
  }

  /** Keeps the visible characters of UTF-8 text, but only those of ASCII in other data. */
  private static String escape(byte[] bytes) {
    byte[] doubled = new String(bytes, ISO_8859_1).replace("\\", "\\\\").getBytes(ISO_8859_1);
    return Escapes.of(Bytes.copyOf(doubled), INVISIBLE);
  }
}
