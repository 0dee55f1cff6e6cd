package dev.quoin.kv.cli.command;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.text.Utf8;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Base64;

/** Writes the JSON that commands print, including keys and values that may be binary. */
public final class JsonOutput {
  private static final JsonFactory FACTORY =
      JsonFactory.builder().build().disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM);

  private JsonOutput() {}

  public static JsonGenerator generator(OutputStream out) throws IOException {
    return FACTORY.createGenerator(out).setRootValueSeparator(null);
  }

  /**
   * Writes {@code bytes} as the string field {@code name} if they are valid UTF-8, and otherwise in
   * Base64 as the field {@code name + "Base64"}.
   */
  public static void field(JsonGenerator json, String name, Bytes bytes) throws IOException {
    String text = Utf8.decode(bytes);
    if (text != null) {
      json.writeStringField(name, text);
    } else {
      json.writeStringField(
          name + "Base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }
  }
}
