package dev.quoin.kv.cli.command;

/** A user error that is detected after argument parsing, such as a malformed input file. */
public final class UsageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UsageException(String message) {
    super(message);
  }
}
