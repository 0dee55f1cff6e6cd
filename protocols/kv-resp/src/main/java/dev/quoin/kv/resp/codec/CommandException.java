package dev.quoin.kv.resp.codec;

/** Thrown to reject a command because of its arguments or the value that it finds. */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception without a stack trace, since the cause is the client's input. */
  public CommandException(String error) {
    super(error, null, false, false);
  }

  /** Returns the text of the RESP error reply. */
  public String error() {
    return String.valueOf(getMessage());
  }
}
