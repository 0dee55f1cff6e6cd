package dev.quoin.kv.cli.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.tuple.TupleWriter;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a key in the notation of {@link KeyFormatter}. Throws {@link UsageException} if it is
 * malformed.
 */
final class KeyParser {
  /** Sorts after the first byte of every component. */
  private static final Bytes END = Bytes.copyOf(new byte[] {(byte) 0xFF});

  private static final Pattern COMPONENT =
      Pattern.compile(
          "(?s) *(?:\"(?<string>(?:[^\"\\\\]|\\\\.)*+)\""
              + "|0x(?<bytes>(?:\\p{XDigit}{2})*+)"
              + "|(?<uuid>\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})"
              + "|(?<integer>-?\\d+)"
              + "|(?<decimal>-?\\d+\\.\\d+(?:e-?\\d+)?)"
              + "|(?<real>-?\\d+(?:\\.\\d+(?:e-?\\d+)?)?|NaN|-?Infinity)(?<width>[df])"
              + "|(?<null>null)"
              + "|(?<flag>true|false)) *(?:,(?!\\z)|\\z)");

  private static final Pattern ESCAPED = Pattern.compile("\\\\(x\\p{XDigit}{2}|[\\\\\"])?");

  private final Bytes argument;

  /** The argument with one character per byte, because it need not be valid UTF-8. */
  private final String text;

  private final TupleWriter out = new TupleWriter();

  private KeyParser(Bytes argument) {
    this.argument = argument;
    this.text = new String(argument.toByteArray(), ISO_8859_1);
  }

  static Bytes key(Bytes argument) {
    return new KeyParser(argument).parse();
  }

  /** Returns the keys that start with the given text, or with the components of the given tuple. */
  static KeyRange prefix(Bytes argument) {
    KeyParser parser = new KeyParser(argument);
    Bytes from = parser.parse();
    // The bytes of ("a") are also a prefix of those of ("a\x00"), which continue with 0xFF.
    return parser.isTuple() && !from.isEmpty()
        ? KeyRange.of(from, from.concat(END))
        : KeyRange.prefix(from);
  }

  /** Returns whether an argument is valid in the notation, and stands for other bytes there. */
  static boolean usesNotation(Bytes argument) {
    try {
      return !key(argument).equals(argument);
    } catch (UsageException e) {
      return false;
    }
  }

  /** Returns the length of the leading tag with its braces, or 0 if there is none. */
  static int tagLength(String key) {
    return key.startsWith("{") ? key.indexOf('}') + 1 : 0;
  }

  private boolean isTuple() {
    return text.startsWith("(", tagLength(text));
  }

  private Bytes parse() {
    if (!isTuple()) {
      return Bytes.copyOf(unescape(text));
    } else if (!text.endsWith(")")) {
      throw malformed("a tuple must end with ')'; in text, write the '(' as \\x28");
    }
    int start = tagLength(text);
    int end = text.length() - 1;
    Bytes tag = Bytes.copyOf(unescape(text.substring(0, start)));
    Matcher component = COMPONENT.matcher(text);
    for (int at = start + 1; at < end; at = component.end()) {
      if (!component.region(at, end).lookingAt()) {
        throw malformed(
            "separate the components with commas, and write each as \"text\", an integer, a decimal such as 9.5, a double such as 9.5d, a float such as 9.5f, true, false, null, a UUID or bytes such as 0x00ff");
      }
      write(component);
    }
    return tag.concat(Bytes.copyOf(out.finish()));
  }

  private void write(Matcher component) {
    String string = component.group("string");
    String bytes = component.group("bytes");
    String uuid = component.group("uuid");
    String integer = component.group("integer");
    String decimal = component.group("decimal");
    String real = component.group("real");
    if (string != null) {
      out.string(unescape(string));
    } else if (bytes != null) {
      out.bytes(HexFormat.of().parseHex(bytes));
    } else if (uuid != null) {
      out.uuid(UUID.fromString(uuid));
    } else if (integer != null) {
      writeInteger(integer);
    } else if (decimal != null) {
      writeDecimal(decimal);
    } else if (real != null && "f".equals(component.group("width"))) {
      // The console can round only by way of a double.
      out.float32((float) Double.parseDouble(real));
    } else if (real != null) {
      out.float64(Double.parseDouble(real));
    } else if (component.group("null") != null) {
      out.nothing();
    } else {
      out.flag("true".equals(component.group("flag")));
    }
  }

  private void writeInteger(String digits) {
    try {
      out.integer(Long.parseLong(digits));
    } catch (NumberFormatException e) {
      throw malformed(digits + " does not fit in 64 bits");
    }
  }

  private void writeDecimal(String digits) {
    try {
      out.decimal(new BigDecimal(digits));
    } catch (NumberFormatException e) {
      throw malformed("the exponent of " + digits + " is out of range");
    }
  }

  private byte[] unescape(String escaped) {
    return ESCAPED
        .matcher(escaped)
        .replaceAll(match -> {
          String code = match.group(1);
          if (code == null) {
            throw malformed("a backslash must start \\xHH, \\\\ or \\\"");
          }
          return Matcher.quoteReplacement(
              code.length() == 1 ? code : Character.toString(HexFormat.fromHexDigits(code, 1, 3)));
        })
        .getBytes(ISO_8859_1);
  }

  private UsageException malformed(String problem) {
    return new UsageException("cannot read the key " + argument.toUtf8() + ": " + problem);
  }
}
