package dev.quoin.kv.cli;

/** A user error that is detected after argument parsing, such as a malformed input file. */
final class UsageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UsageException(String message) {
    super(message);
  }
}
