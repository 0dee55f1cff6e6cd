package dev.quoin.kv.http;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The If-Match header: a list of versions, or {@code *} for any.
 *
 * <p>A conditional write can name only one version. It is therefore sent with the first one, and
 * retried if it fails against a version that the header also accepts. This works without read
 * permission.
 */
record IfMatch(String header, List<Version> versions) {
  /** No entry has this version, so a write that requires it only reports the current one. */
  private static final Version PROBE = new Version(Long.MAX_VALUE, 0);

  private static final int MAX_ATTEMPTS = 100;

  /** Parses the header; returns null if the request has none. */
  static @Nullable IfMatch of(HttpCall call) {
    String header = call.header(HttpHeaderNames.IF_MATCH);
    if (header == null) {
      return null;
    }
    return new IfMatch(
        header, header.equals(EntityTags.ANY) ? List.of() : EntityTags.versions(header));
  }

  /** Returns {@code current} if the header accepts it; throws CONDITION_FAILED otherwise. */
  Version require(@Nullable Version current) {
    if (current != null && (header.equals(EntityTags.ANY) || versions.contains(current))) {
      return current;
    }
    throw KvException.notApplied(
        ErrorCode.CONDITION_FAILED,
        "If-Match is %s, but the entry %s"
            .formatted(
                RequestTarget.shown(header),
                current == null ? "does not exist" : "has the ETag " + EntityTags.of(current)));
  }

  /**
   * Performs a write under this condition.
   *
   * @param write builds the write that requires a version
   * @param then receives any response other than a failed condition
   */
  NextAction write(Function<Version, Request> write, Function<Response, NextAction> then) {
    return attempt(1, versions.isEmpty() ? PROBE : versions.get(0), write, then);
  }

  private NextAction attempt(
      int number,
      Version version,
      Function<Version, Request> write,
      Function<Response, NextAction> then) {
    if (number > MAX_ATTEMPTS) {
      throw KvException.notApplied(
          ErrorCode.CONFLICT, "other clients keep changing the entry; send the request again");
    }
    return new NextAction.Call(
        write.apply(version),
        response ->
            response instanceof Response.ConditionFailed failed
                ? attempt(number + 1, require(failed.found()), write, then)
                : then.apply(response));
  }
}
