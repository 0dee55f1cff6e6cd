package dev.quoin.kv.http;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.netty.json.JsonText;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * What a call is answered. Immutable.
 *
 * @param status the status
 * @param headers further headers, each with a value that is ours and needs no check
 * @param body the body, which is empty where there is none
 */
record Answer(HttpResponseStatus status, Map<String, String> headers, Bytes body) implements Next {
  static final String JSON = "application/json";

  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  /** Writes an object to a generator. */
  interface Content {
    void writeTo(JsonGenerator json) throws IOException;
  }

  static Answer of(HttpResponseStatus status) {
    return new Answer(status, Map.of(), Bytes.EMPTY);
  }

  static Answer of(HttpResponseStatus status, String type, Bytes body) {
    return new Answer(status, Map.of("Content-Type", type), body);
  }

  /** Returns an answer with an object of JSON, of which {@code fields} are written. */
  static Answer json(HttpResponseStatus status, String type, Content fields) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator json = JsonText.generator(out)) {
      json.writeStartObject();
      fields.writeTo(json);
      json.writeEndObject();
      json.writeRaw('\n');
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory", e);
    }
    return of(status, type, UnsafeBytes.wrap(out.toByteArray()));
  }

  /** Returns the same answer with a header more. */
  Answer with(String name, String value) {
    Map<String, String> more = new LinkedHashMap<>(headers);
    more.put(name, value);
    return new Answer(status, more, body);
  }

  /**
   * Writes it down.
   *
   * @param hasBody whether the body is sent, which HEAD does not want
   * @param wallMillis the time of day
   */
  void writeTo(ByteBuf out, boolean hasBody, long wallMillis) {
    boolean hasLength =
        !HttpResponseStatus.NO_CONTENT.equals(status)
            && !HttpResponseStatus.NOT_MODIFIED.equals(status);
    writeHead(out, hasLength, wallMillis);
    if (hasBody) {
      out.writeBytes(UnsafeBytes.array(body), UnsafeBytes.offset(body), body.length());
    }
  }

  /** Writes all that comes before the body, which ends with the connection if it has no length. */
  void writeHead(ByteBuf out, boolean hasLength, long wallMillis) {
    StringBuilder head = new StringBuilder(256);
    head.append("HTTP/1.1 ").append(status.code()).append(' ').append(status.reasonPhrase());
    head.append("\r\nDate: ").append(DATE.format(Instant.ofEpochMilli(wallMillis)));
    headers.forEach((name, value) -> head.append("\r\n").append(name).append(": ").append(value));
    if (hasLength) {
      head.append("\r\nContent-Length: ").append(body.length());
    }
    // No page from elsewhere is to show it, and none is to take it for a page or a script.
    head.append("\r\nCross-Origin-Resource-Policy: same-origin");
    head.append("\r\nX-Content-Type-Options: nosniff\r\n\r\n");
    out.writeCharSequence(head, StandardCharsets.US_ASCII);
  }
}
