package dev.quoin.kv.http;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.internal.text.Utf8;
import dev.quoin.kv.listener.json.JsonTtl;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.trace.TraceHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A completely received HTTP request: its request line and headers, parsed target and body. */
record HttpCall(HttpRequest head, RequestTarget target, Bytes body) {
  static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  private static final int KEYSPACE_PART = 2;
  private static final int KEY_PART = 4;
  private static final String TIME = "a positive integer followed by ms, s, m, h or d, such as 5m";

  /** Returns the deadline and trace context for the node requests made by this call. */
  RequestContext context(long nowNanos, Duration defaultTimeout) {
    Duration timeout = time("timeout");
    if (timeout != null && timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw HttpException.badRequest("timeout: " + text("timeout") + " (expected: at most 1h)");
    }
    RequestContext context =
        RequestContext.until(nowNanos + (timeout == null ? defaultTimeout : timeout).toNanos());
    String trace = TraceHeaders.join(header(TraceHeaders.PARENT), header(TraceHeaders.STATE));
    return trace == null ? context : context.withTrace(trace);
  }

  /**
   * Returns the body, which must have the JSON content type. Form content types are rejected
   * because any web page can send them without a CORS preflight. The caller must not modify the
   * array.
   */
  byte[] json() {
    CharSequence type = HttpUtil.getMimeType(head);
    if (type == null || !HttpReply.JSON.equalsIgnoreCase(type.toString())) {
      throw new HttpException(
          HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
          ErrorCode.INVALID_ARGUMENT,
          HttpHeaderNames.CONTENT_TYPE + ": " + type + " (expected: " + HttpReply.JSON + ")");
    }
    byte[] array = UnsafeBytes.array(body);
    return array.length == body.length() ? array : body.toByteArray();
  }

  String keyspace() {
    return text("keyspace", target.path().get(KEYSPACE_PART));
  }

  Bytes key() {
    return target.path().get(KEY_PART);
  }

  /** Returns the values of a header joined by commas, or null if the header is absent. */
  @Nullable String header(CharSequence name) {
    return head.headers().contains(name) ? String.join(", ", head.headers().getAll(name)) : null;
  }

  /** Returns a query parameter as a string, or null if it is absent. */
  @Nullable String text(String name) {
    Bytes value = target.parameter(name);
    return value == null ? null : text(name, value);
  }

  private static String text(String what, Bytes bytes) {
    String text = Utf8.decode(bytes);
    if (text == null) {
      throw HttpException.badRequest(what + ": " + bytes + " (expected: UTF-8)");
    }
    return text;
  }

  /** Returns a query parameter as a duration, or null if it is absent. */
  @Nullable Duration time(String name) {
    String text = text(name);
    Duration time = text == null ? null : JsonTtl.parse(text);
    if (text != null && (time == null || time.isZero())) {
      throw HttpException.badRequest(name + ": " + text + " (expected: " + TIME + ")");
    }
    return time;
  }

  /** Returns a query parameter from 1 to {@code max}, or {@code fallback} if it is absent. */
  int number(String name, int fallback, int max) {
    String text = text(name);
    if (text == null) {
      return fallback;
    }
    int number = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
    if (number < 1 || number > max) {
      throw HttpException.badRequest(name + ": " + text + " (expected: 1 to " + max + ")");
    }
    return number;
  }

  /** Returns whether a boolean query parameter is present and not {@code false}. */
  boolean flag(String name) {
    String text = text(name);
    if (text != null && !text.isEmpty() && !text.equals("true") && !text.equals("false")) {
      throw HttpException.badRequest(name + ": " + text + " (expected: true or false)");
    }
    return text != null && !text.equals("false");
  }

  /** Returns the acknowledgement level in the {@code ack} parameter, or null if it is absent. */
  @Nullable Acknowledgement acknowledgement() {
    String text = text("ack");
    if (text == null) {
      return null;
    }
    for (Acknowledgement each : Acknowledgement.values()) {
      if (each.name().equalsIgnoreCase(text)) {
        return each;
      }
    }
    throw HttpException.badRequest("ack: " + text + " (expected: fast or strong)");
  }

  ReadOptions readOptions() {
    String text = text("consistency");
    if (text == null) {
      return ReadOptions.DEFAULT;
    }
    for (Consistency each : Consistency.values()) {
      if (each.name().equalsIgnoreCase(text)) {
        return ReadOptions.of(each);
      }
    }
    String all = Arrays.toString(Consistency.values()).toLowerCase(Locale.ROOT);
    throw HttpException.badRequest("consistency: " + text + " (expected: one of " + all + ")");
  }
}
