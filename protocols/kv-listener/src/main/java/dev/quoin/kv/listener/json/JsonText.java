package dev.quoin.kv.listener.json;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.text.Utf8;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/**
 * Converts bytes to and from JSON without loss: as a string if they are valid UTF-8, and otherwise
 * as {@code {"base64":"…"}}.
 */
public final class JsonText {
  /** The name of the field that holds Base64-encoded bytes. */
  static final String BASE64 = "base64";

  /** The placeholder version of an entry that a transaction reads after writing it. */
  private static final Version UNASSIGNED = new Version(0, 0);

  /** The maximum nesting depth, well above that of any valid request. */
  private static final int MAX_DEPTH = 16;

  /** The limit for strings other than keys and values, which {@link JsonInput} reads itself. */
  private static final int MAX_STRING_CHARS = 64 << 10;

  /** The limit for a field's name. Jackson keeps thousands of names from one parser to the next. */
  private static final int MAX_NAME_BYTES = 256;

  /** Callers limit the input size. Field names are not interned, as clients control them. */
  private static final JsonFactory FACTORY =
      JsonFactory.builderWithJackson2Defaults()
          .disable(JsonFactory.Feature.INTERN_PROPERTY_NAMES)
          .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_DEPTH)
                  .maxStringLength(MAX_STRING_CHARS)
                  .maxNameLength(MAX_NAME_BYTES)
                  .build())
          .disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM, StreamWriteFeature.AUTO_CLOSE_TARGET)
          .build();

  private static final Pattern VERSION = Pattern.compile("([0-9]{1,20})\\.([0-9]{1,10})");

  private JsonText() {}

  /** Writes JSON through a generator. */
  @FunctionalInterface
  public interface Content {
    void writeTo(JsonGenerator json);
  }

  /**
   * Returns whether the input is strictly valid UTF-8. Check this before parsing: Jackson accepts
   * overlong UTF-8, which would let different byte sequences name the same key.
   */
  public static boolean isUtf8(byte[] input) {
    return Utf8.isValid(UnsafeBytes.wrap(input));
  }

  public static JsonInput parser(byte[] input) {
    return new JsonInput(FACTORY.createParser(ObjectReadContext.empty(), input), input);
  }

  public static JsonGenerator generator(OutputStream out) {
    return FACTORY.createGenerator(ObjectWriteContext.empty(), out);
  }

  /** Writes JSON to an in-memory stream. */
  public static void generate(OutputStream out, Content content) {
    try (JsonGenerator json = generator(out)) {
      content.writeTo(json);
    }
  }

  public static void write(JsonGenerator json, Bytes bytes) {
    String text = Utf8.decode(bytes);
    if (text != null) {
      json.writeString(text);
    } else {
      json.writeStartObject();
      json.writeStringProperty(BASE64, Base64.getEncoder().encodeToString(bytes.toByteArray()));
      json.writeEndObject();
    }
  }

  /** Writes an entry as an object with its key, value and, if known, version. */
  public static void write(JsonGenerator json, Entry entry) {
    json.writeStartObject();
    json.writeName("key");
    write(json, entry.key());
    json.writeName("value");
    write(json, entry.value());
    if (!entry.version().equals(UNASSIGNED)) {
      json.writeStringProperty("version", entry.version().toString());
    }
    json.writeEndObject();
  }

  /** Parses a version such as {@code 17.0}; returns null if it is malformed or out of range. */
  public static @Nullable Version version(String text) {
    Matcher parts = VERSION.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    try {
      return new Version(
          Long.parseUnsignedLong(parts.group(1)), Integer.parseUnsignedInt(parts.group(2)));
    } catch (NumberFormatException e) {
      return null;
    }
  }

  static Bytes base64(String field, Bytes text) throws InvalidRequestException {
    try {
      ByteBuffer decoded =
          Base64.getDecoder()
              .decode(
                  ByteBuffer.wrap(
                      UnsafeBytes.array(text), UnsafeBytes.offset(text), text.length()));
      return UnsafeBytes.wrap(decoded.array(), 0, decoded.remaining());
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException(
          "field \"" + field + "\" is not valid base64: " + e.getMessage());
    }
  }
}
