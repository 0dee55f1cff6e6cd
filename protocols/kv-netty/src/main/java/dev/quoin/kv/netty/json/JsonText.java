package dev.quoin.kv.netty.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.text.Utf8;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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
      new JsonFactoryBuilder()
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_DEPTH)
                  .maxStringLength(MAX_STRING_CHARS)
                  .maxNameLength(MAX_NAME_BYTES)
                  .build())
          .build()
          .disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM)
          .disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);

  private static final Pattern VERSION = Pattern.compile("([0-9]{1,20})\\.([0-9]{1,10})");

  private JsonText() {}

  /** Writes JSON through a generator. */
  @FunctionalInterface
  public interface Content {
    void writeTo(JsonGenerator json) throws IOException;
  }

  /**
   * Returns whether the input is strictly valid UTF-8. Check this before parsing: Jackson accepts
   * overlong UTF-8, which would let different byte sequences name the same key.
   */
  public static boolean isUtf8(byte[] input) {
    return Utf8.isValid(UnsafeBytes.wrap(input));
  }

  public static JsonInput parser(byte[] input) throws IOException {
    return new JsonInput(FACTORY.createParser(input), input);
  }

  public static JsonGenerator generator(OutputStream out) throws IOException {
    return FACTORY.createGenerator(out);
  }

  /** Writes JSON to an in-memory stream. */
  public static void generate(OutputStream out, Content content) {
    try (JsonGenerator json = generator(out)) {
      content.writeTo(json);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write JSON to a buffer", e);
    }
  }

  public static void write(JsonGenerator json, Bytes bytes) throws IOException {
    String text = Utf8.decode(bytes);
    if (text != null) {
      json.writeString(text);
    } else {
      json.writeStartObject();
      json.writeStringField(BASE64, Base64.getEncoder().encodeToString(bytes.toByteArray()));
      json.writeEndObject();
    }
  }

  /** Writes an entry as an object with its key, value and, if known, version. */
  public static void write(JsonGenerator json, Entry entry) throws IOException {
    json.writeStartObject();
    json.writeFieldName("key");
    write(json, entry.key());
    json.writeFieldName("value");
    write(json, entry.value());
    if (!entry.version().equals(UNASSIGNED)) {
      json.writeStringField("version", entry.version().toString());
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
