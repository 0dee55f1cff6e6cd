package dev.quoin.kv.cli.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.text.Utf8;
import java.io.OutputStream;
import java.util.Base64;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** Writes the JSON that commands print, including keys and values that may be binary. */
public final class JsonOutput {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
          // A dump can be compared with an earlier one, which escapes these characters.
          .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .rootValueSeparator("")
          .build();

  private JsonOutput() {}

  public static JsonGenerator generator(OutputStream out) {
    return FACTORY.createGenerator(ObjectWriteContext.empty(), out);
  }

  /**
   * Writes {@code bytes} as the string field {@code name} if they are valid UTF-8, and otherwise in
   * Base64 as the field {@code name + "Base64"}.
   */
  public static void field(JsonGenerator json, String name, Bytes bytes) {
    String text = Utf8.decode(bytes);
    if (text != null) {
      json.writeStringProperty(name, text);
    } else {
      json.writeStringProperty(
          name + "Base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }
  }
}
