package dev.quoin.kv.http;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.netty.json.JsonTtl;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.trace.TraceHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A request that has arrived whole.
 *
 * @param head its first line and its headers
 * @param target what it is for
 * @param body its body, or none
 */
record HttpCall(HttpRequest head, Target target, Bytes body) {
  static final Duration LONGEST_TIMEOUT = Duration.ofHours(1);

  private static final int KEYSPACE_PART = 2;
  private static final int KEY_PART = 4;
  private static final String TIME = "a number and ms, s, m, h or d, such as 5m";

  /** Returns what goes with all that the node is asked for this call. */
  RequestContext context(long nowNanos, Duration usualTimeout) {
    Duration timeout = time("timeout");
    if (timeout != null && timeout.compareTo(LONGEST_TIMEOUT) > 0) {
      throw Refusal.badRequest("timeout: " + text("timeout") + " (expected: at most 1h)");
    }
    RequestContext context =
        RequestContext.until(nowNanos + (timeout == null ? usualTimeout : timeout).toNanos());
    String trace = TraceHeaders.join(header(TraceHeaders.PARENT), header(TraceHeaders.STATE));
    return trace == null ? context : context.withTrace(trace);
  }

  /**
   * Returns the body of a call that has to be JSON. Types that a form has can come from any page in
   * a browser, without its being asked first.
   */
  byte[] json() {
    CharSequence type = HttpUtil.getMimeType(head);
    if (type == null || !Answer.JSON.equalsIgnoreCase(type.toString())) {
      throw new Refusal(
          HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
          ErrorCode.INVALID_ARGUMENT,
          HttpHeaderNames.CONTENT_TYPE + ": " + type + " (expected: " + Answer.JSON + ")");
    }
    return body.toByteArray();
  }

  /** Returns the name of the keyspace in the path. */
  String keyspace() {
    return text("keyspace", target.path().get(KEYSPACE_PART));
  }

  /** Returns the key in the path. */
  Bytes key() {
    return target.path().get(KEY_PART);
  }

  /** Returns all that the headers of a name say, or null if there is none. */
  @Nullable String header(CharSequence name) {
    return head.headers().contains(name) ? String.join(", ", head.headers().getAll(name)) : null;
  }

  /** Returns a parameter that is text, or null if it is not there. */
  @Nullable String text(String name) {
    Bytes value = target.parameter(name);
    return value == null ? null : text(name, value);
  }

  private static String text(String what, Bytes bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(bytes.asByteBuffer()).toString();
    } catch (CharacterCodingException e) {
      throw Refusal.badRequest(what + ": " + bytes + " (expected: UTF-8)");
    }
  }

  /** Returns a parameter that is a time, or null if it is not there. */
  @Nullable Duration time(String name) {
    String text = text(name);
    Duration time = text == null ? null : JsonTtl.parse(text);
    if (text != null && (time == null || time.isZero())) {
      throw Refusal.badRequest(name + ": " + text + " (expected: " + TIME + ")");
    }
    return time;
  }

  /** Returns a parameter that is a number, or {@code usual} if it is not there. */
  int number(String name, int usual, int most) {
    String text = text(name);
    if (text == null) {
      return usual;
    }
    int number = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
    if (number < 1 || number > most) {
      throw Refusal.badRequest(name + ": " + text + " (expected: 1 to " + most + ")");
    }
    return number;
  }

  /** Returns whether a parameter is there and not {@code false}. */
  boolean flag(String name) {
    String text = text(name);
    if (text != null && !text.isEmpty() && !text.equals("true") && !text.equals("false")) {
      throw Refusal.badRequest(name + ": " + text + " (expected: true or false)");
    }
    return text != null && !text.equals("false");
  }

  /** Returns who must have a write, or null if that is not said. */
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
    throw Refusal.badRequest("ack: " + text + " (expected: fast or strong)");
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
    throw Refusal.badRequest("consistency: " + text + " (expected: one of " + all + ")");
  }
}
