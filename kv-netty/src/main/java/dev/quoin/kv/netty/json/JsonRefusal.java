package dev.quoin.kv.netty.json;

/** A line that is JSON but no request: it is answered with an error, and the connection goes on. */
public final class JsonRefusal extends Exception {
  private static final long serialVersionUID = 1L;

  /** Makes one without a stack trace: what is at fault is at the other end. */
  public JsonRefusal(String message) {
    super(message, null, false, false);
  }
}
