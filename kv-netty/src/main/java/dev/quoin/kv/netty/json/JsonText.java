package dev.quoin.kv.netty.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.Version;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * How bytes stand in JSON: as a string where they are UTF-8, else as {@code {"base64":"…"}}.
 * Nothing is replaced or lost either way.
 */
public final class JsonText {
  /** The name that stands before bytes that are no text. */
  static final String BASE64 = "base64";

  /** What an entry has that a transaction has read after it has written it itself. */
  private static final Version UNDECIDED = new Version(0, 0);

  /** How deep a request goes, with some to spare. */
  private static final int DEEPEST = 16;

  /** The length of a line is limited already; names are not kept, as anybody can make them up. */
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(DEEPEST)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build()
          .disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM)
          .disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);

  private JsonText() {}

  public static JsonParser parser(byte[] line) throws IOException {
    return FACTORY.createParser(line);
  }

  public static JsonGenerator generator(OutputStream out) throws IOException {
    return FACTORY.createGenerator(out);
  }

  public static void write(JsonGenerator json, Bytes bytes) throws IOException {
    String text = text(bytes);
    if (text != null) {
      json.writeString(text);
    } else {
      json.writeStartObject();
      json.writeStringField(BASE64, Base64.getEncoder().encodeToString(bytes.toByteArray()));
      json.writeEndObject();
    }
  }

  /** Writes an entry as an object. */
  public static void write(JsonGenerator json, Entry entry) throws IOException {
    json.writeStartObject();
    json.writeFieldName("key");
    write(json, entry.key());
    json.writeFieldName("value");
    write(json, entry.value());
    if (!entry.version().equals(UNDECIDED)) {
      json.writeStringField("version", entry.version().toString());
    }
    json.writeEndObject();
  }

  private static @Nullable String text(Bytes bytes) {
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(
              ByteBuffer.wrap(UnsafeBytes.array(bytes), UnsafeBytes.offset(bytes), bytes.length()))
          .toString();
    } catch (CharacterCodingException e) {
      return null;
    }
  }

  /** Returns the UTF-8 form of a text; a half of a surrogate pair has none. */
  static Bytes utf8(String field, String text) throws JsonRefusal {
    try {
      ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
      return UnsafeBytes.wrap(
          encoded.array(), encoded.arrayOffset() + encoded.position(), encoded.remaining());
    } catch (CharacterCodingException e) {
      throw new JsonRefusal(
          "\"" + field + "\": half of a surrogate pair (expected: text, or {\"base64\":\"…\"})");
    }
  }

  static Bytes base64(String field, String text) throws JsonRefusal {
    try {
      return UnsafeBytes.wrap(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException e) {
      throw new JsonRefusal("\"" + field + "\": " + e.getMessage() + " (expected: base64)");
    }
  }
}
