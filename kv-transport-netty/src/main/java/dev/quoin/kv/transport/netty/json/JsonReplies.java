package dev.quoin.kv.transport.netty.json;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.netty.json.JsonText;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Writes JSON-lines replies, one per line. */
final class JsonReplies {
  private static final byte[] OK_NULL = "{\"Ok\":null}\n".getBytes(StandardCharsets.US_ASCII);

  private JsonReplies() {}

  @FunctionalInterface
  private interface Content {
    void writeTo(JsonGenerator json) throws IOException;
  }

  static void done(ByteBuf out) {
    out.writeBytes(OK_NULL);
  }

  static void value(ByteBuf out, Bytes value) {
    json(
        out,
        json -> {
          json.writeStartObject();
          json.writeFieldName("Ok");
          JsonText.write(json, value);
          json.writeEndObject();
        });
    out.writeByte('\n');
  }

  static void number(ByteBuf out, long number) {
    out.writeCharSequence("{\"Ok\":" + number + "}\n", StandardCharsets.US_ASCII);
  }

  static void error(ByteBuf out, String message) {
    json(
        out,
        json -> {
          json.writeStartObject();
          json.writeStringField("Err", message);
          json.writeEndObject();
        });
    out.writeByte('\n');
  }

  static void error(ByteBuf out, Response.Failed failed) {
    error(out, text(failed));
  }

  /** Formats a failure as its code and message, with a suffix if it may have been applied. */
  private static String text(Response.Failed failed) {
    return failed.code()
        + ": "
        + failed.message()
        + (failed.outcome() == Outcome.NOT_APPLIED ? "" : " (in doubt)");
  }

  /** Returns the error text for a response whose type does not match the request. */
  static String unexpected(Response response) {
    return "INTERNAL: unexpected response type: " + response.getClass().getSimpleName();
  }

  static void beginEntries(ByteBuf out) {
    out.writeCharSequence("{\"Ok\":[", StandardCharsets.US_ASCII);
  }

  /** Writes scan entries; {@code before} is true if the reply already contains entries. */
  static void entries(ByteBuf out, List<Entry> entries, boolean before) {
    boolean comma = before;
    for (Entry entry : entries) {
      if (comma) {
        out.writeByte(',');
      }
      comma = true;
      json(
          out,
          json -> {
            json.writeStartArray();
            JsonText.write(json, entry.key());
            JsonText.write(json, entry.value());
            json.writeEndArray();
          });
    }
  }

  static void endEntries(ByteBuf out) {
    out.writeCharSequence("]}\n", StandardCharsets.US_ASCII);
  }

  /** Ends the reply of a scan that failed partway: {@code {"Ok":[…],"Err":"…"}}. */
  static void endEntries(ByteBuf out, Response failure) {
    String message = failure instanceof Response.Failed failed ? text(failed) : unexpected(failure);
    out.writeCharSequence("],\"Err\":", StandardCharsets.US_ASCII);
    json(out, json -> json.writeString(message));
    out.writeCharSequence("}\n", StandardCharsets.US_ASCII);
  }

  private static void json(ByteBuf out, Content content) {
    try (JsonGenerator json = JsonText.generator(new ByteBufOutputStream(out))) {
      content.writeTo(json);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write JSON to a buffer", e);
    }
  }
}
