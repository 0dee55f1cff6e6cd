package dev.quoin.kv.resp.codec;

/** Input that is no RESP, after which nothing on the connection can be understood any more. */
public final class ProtocolFault extends Exception {
  private static final long serialVersionUID = 1L;

  /** Makes one without a stack trace: what is at fault is at the other end. */
  ProtocolFault(String message) {
    super(message, null, false, false);
  }
}
