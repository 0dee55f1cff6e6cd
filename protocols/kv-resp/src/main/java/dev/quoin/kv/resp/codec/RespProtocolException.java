package dev.quoin.kv.resp.codec;

/** Thrown for input that is not valid RESP. The rest of the connection's input cannot be parsed. */
public final class RespProtocolException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Creates an exception without a stack trace, since the cause is the client's input. */
  RespProtocolException(String message) {
    super(message, null, false, false);
  }
}
