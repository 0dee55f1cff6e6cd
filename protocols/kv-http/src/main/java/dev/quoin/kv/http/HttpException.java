package dev.quoin.kv.http;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;

/** Rejects a request before it is executed, with an explicit HTTP status. */
final class HttpException extends KvException {
  private static final long serialVersionUID = 1L;

  private final transient HttpResponseStatus status;
  private final transient Map<String, String> headers;

  HttpException(HttpResponseStatus status, ErrorCode code, String message) {
    this(status, code, message, Map.of());
  }

  HttpException(
      HttpResponseStatus status, ErrorCode code, String message, Map<String, String> headers) {
    super(code, Outcome.NOT_APPLIED, message);
    this.status = status;
    this.headers = headers;
  }

  static HttpException badRequest(String message) {
    return new HttpException(HttpResponseStatus.BAD_REQUEST, ErrorCode.INVALID_ARGUMENT, message);
  }

  HttpResponseStatus status() {
    return status;
  }

  /** Returns additional response headers, such as Allow. */
  Map<String, String> headers() {
    return headers;
  }
}
