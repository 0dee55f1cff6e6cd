package dev.quoin.kv.http;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.listener.json.JsonText;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * An immutable HTTP response.
 *
 * @param headers additional headers; their values are written unchecked and must not come from the
 *     client
 */
record HttpReply(HttpResponseStatus status, Map<String, String> headers, Bytes body)
    implements NextAction {
  static final String JSON = "application/json";

  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  static HttpReply of(HttpResponseStatus status) {
    return new HttpReply(status, Map.of(), Bytes.EMPTY);
  }

  static HttpReply of(HttpResponseStatus status, String type, Bytes body) {
    return new HttpReply(status, Map.of("Content-Type", type), body);
  }

  /** Returns a response whose body is a JSON object with the given fields. */
  static HttpReply json(HttpResponseStatus status, String type, JsonText.Content fields) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    JsonText.generate(
        out,
        json -> {
          json.writeStartObject();
          fields.writeTo(json);
          json.writeEndObject();
          json.writeRaw('\n');
        });
    return of(status, type, UnsafeBytes.wrap(out.toByteArray()));
  }

  HttpReply with(String name, String value) {
    Map<String, String> more = new LinkedHashMap<>(headers);
    more.put(name, value);
    return new HttpReply(status, more, body);
  }

  /**
   * Writes the response.
   *
   * @param hasBody whether to include the body; false for HEAD requests
   * @param wallMillis the time for the Date header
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

  /** Writes the status line and headers. A body without a length ends with the connection. */
  void writeHead(ByteBuf out, boolean hasLength, long wallMillis) {
    StringBuilder head = new StringBuilder(256);
    head.append("HTTP/1.1 ").append(status.code()).append(' ').append(status.reasonPhrase());
    head.append("\r\nDate: ").append(DATE.format(Instant.ofEpochMilli(wallMillis)));
    headers.forEach((name, value) -> head.append("\r\n").append(name).append(": ").append(value));
    if (hasLength) {
      head.append("\r\nContent-Length: ").append(body.length());
    }
    // Stop other origins from embedding the response, and browsers from sniffing its type.
    head.append("\r\nCross-Origin-Resource-Policy: same-origin");
    head.append("\r\nX-Content-Type-Options: nosniff\r\n\r\n");
    out.writeCharSequence(head, StandardCharsets.US_ASCII);
  }
}
