package dev.quoin.kv.http;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Response;
import io.netty.handler.codec.http.HttpResponseStatus;

/** Builds RFC 9457 problem responses, extended with the error code and outcome. */
final class Problem {
  static final String TYPE = "application/problem+json";

  private Problem() {}

  /** Returns the problem response for a failure or for a node response of an unexpected type. */
  static HttpReply of(Response response) {
    return response instanceof Response.Failed failed
        ? of(failed.toException())
        : of(
            KvException.notApplied(
                ErrorCode.INTERNAL,
                "unexpected response type: " + response.getClass().getSimpleName()));
  }

  static HttpReply of(KvException failure) {
    if (failure instanceof HttpException refusal) {
      HttpReply reply = of(refusal.status(), refusal);
      for (var header : refusal.headers().entrySet()) {
        reply = reply.with(header.getKey(), header.getValue());
      }
      return reply;
    }
    return of(status(failure.code()), failure);
  }

  static HttpReply of(HttpResponseStatus status, KvException failure) {
    HttpReply reply =
        HttpReply.json(
            status,
            TYPE,
            json -> {
              json.writeStringProperty("title", status.reasonPhrase());
              json.writeNumberProperty("status", status.code());
              json.writeStringProperty("detail", String.valueOf(failure.getMessage()));
              json.writeStringProperty("code", failure.code().name());
              json.writeStringProperty("outcome", failure.outcome().name());
            });
    if (status.equals(HttpResponseStatus.UNAUTHORIZED)) {
      return reply.with(
          "WWW-Authenticate", "Basic realm=\"quoin\", charset=\"UTF-8\", Bearer realm=\"quoin\"");
    }
    boolean isRetryable =
        status.equals(HttpResponseStatus.SERVICE_UNAVAILABLE)
            && failure.outcome() == Outcome.NOT_APPLIED;
    return isRetryable ? reply.with("Retry-After", "1") : reply;
  }

  private static HttpResponseStatus status(ErrorCode code) {
    return switch (code) {
      case INVALID_ARGUMENT -> HttpResponseStatus.BAD_REQUEST;
      case TOO_LARGE -> HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE;
      case CONDITION_FAILED -> HttpResponseStatus.PRECONDITION_FAILED;
      case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
      case FORBIDDEN -> HttpResponseStatus.FORBIDDEN;
      case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
      case CROSS_SHARD, IN_USE, CONFLICT -> HttpResponseStatus.CONFLICT;
      case HISTORY_GONE -> HttpResponseStatus.GONE;
      case UNSUPPORTED -> HttpResponseStatus.NOT_IMPLEMENTED;
      case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
      case CLOSED, UNAVAILABLE, OVERLOADED, CANCELLED -> HttpResponseStatus.SERVICE_UNAVAILABLE;
      case NO_SPACE -> HttpResponseStatus.INSUFFICIENT_STORAGE;
      default -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
    };
  }
}
