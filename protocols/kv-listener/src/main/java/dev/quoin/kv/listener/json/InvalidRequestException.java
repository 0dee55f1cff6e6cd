package dev.quoin.kv.listener.json;

/** Thrown when JSON input is not a valid request. The connection stays open. */
public final class InvalidRequestException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Creates an exception without a stack trace, since the cause is the client's input. */
  public InvalidRequestException(String message) {
    super(message, null, false, false);
  }
}
