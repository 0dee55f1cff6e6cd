package dev.quoin.kv.resp.codec;

/** Says, while the arguments of a command are read, that it cannot be carried out, and why. */
public final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String error;

  /** Makes one without a stack trace: what is at fault is at the other end. */
  public Refusal(String error) {
    super(error, null, false, false);
    this.error = error;
  }

  /** Returns the reply, in the words of Redis. */
  public String error() {
    return error;
  }
}
