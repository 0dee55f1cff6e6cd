package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;

/**
 * Fails a request before execution, with outcome NOT_APPLIED. It has no stack trace, because
 * rejections must be cheap under overload.
 */
final class RejectedRequestException extends KvException {
  private static final long serialVersionUID = 1L;

  RejectedRequestException(ErrorCode code, String message) {
    super(code, Outcome.NOT_APPLIED, message);
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
