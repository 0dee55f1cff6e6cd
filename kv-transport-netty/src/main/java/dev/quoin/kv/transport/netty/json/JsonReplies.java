package dev.quoin.kv.transport.netty.json;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.listener.json.JsonText;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Writes JSON-lines replies, one per line. */
final class JsonReplies {
  private static final byte[] OK_NULL = "{\"Ok\":null}\n".getBytes(StandardCharsets.US_ASCII);

  private JsonReplies() {}

  static void done(ByteBuf out) {
    out.writeBytes(OK_NULL);
  }

  static void value(ByteBuf out, Bytes value) {
    json(
        out,
        json -> {
          json.writeStartObject();
          json.writeName("Ok");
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
          json.writeStringProperty("Err", message);
          json.writeEndObject();
        });
    out.writeByte('\n');
  }

  static void error(ByteBuf out, Response failure) {
    error(out, text(failure));
  }

  /** Formats an unexpected response or a failure, with a suffix if it may have been applied. */
  private static String text(Response response) {
    if (!(response instanceof Response.Failed failed)) {
      return "INTERNAL: unexpected response type: " + response.getClass().getSimpleName();
    }
    return failed.code()
        + ": "
        + failed.message()
        + (failed.outcome() == Outcome.NOT_APPLIED ? "" : " (in doubt)");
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
    String message = text(failure);
    out.writeCharSequence("],\"Err\":", StandardCharsets.US_ASCII);
    json(out, json -> json.writeString(message));
    out.writeCharSequence("}\n", StandardCharsets.US_ASCII);
  }

  private static void json(ByteBuf out, JsonText.Content content) {
    JsonText.generate(new ByteBufOutputStream(out), content);
  }
}
