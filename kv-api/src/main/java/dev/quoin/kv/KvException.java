package dev.quoin.kv;

import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a store operation fails. Use {@link #code} to find out why it failed and {@link
 * #outcome} to find out whether it may have changed data. The message is for people and may change
 * between releases. It is one line, in which a control character appears as in {@code \x0a}.
 *
 * <p>The {@linkplain dev.quoin.kv package documentation} lists the programming errors that throw
 * standard JDK exceptions instead.
 */
public class KvException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;
  private final Outcome outcome;

  /** Creates an exception without a cause. */
  public KvException(ErrorCode code, Outcome outcome, String message) {
    this(code, outcome, message, null);
  }

  /** Creates an exception with the given cause, which may be null. */
  public KvException(ErrorCode code, Outcome outcome, String message, @Nullable Throwable cause) {
    super(escape(message), cause);
    this.code = code;
    this.outcome = outcome;
  }

  /** A message may quote a user's text or a node's response, which must not imitate a log line. */
  private static @Nullable String escape(@Nullable String message) {
    if (message == null || message.chars().noneMatch(KvException::isControl)) {
      return message;
    }
    return message
        .codePoints()
        .mapToObj(c ->
            isControl(c) ? Bytes.utf8(Character.toString(c)).toString() : Character.toString(c))
        .collect(Collectors.joining());
  }

  private static boolean isControl(int character) {
    return Character.isISOControl(character) || character == 0x2028 || character == 0x2029;
  }

  /** Returns an exception with the outcome {@link Outcome#NOT_APPLIED}. */
  public static KvException notApplied(ErrorCode code, String message) {
    return new KvException(code, Outcome.NOT_APPLIED, message);
  }

  /** Returns an exception with the outcome {@link Outcome#NOT_APPLIED} and the given cause. */
  public static KvException notApplied(ErrorCode code, String message, Throwable cause) {
    return new KvException(code, Outcome.NOT_APPLIED, message, cause);
  }

  /** Returns an exception with the outcome {@link Outcome#IN_DOUBT} and the given cause. */
  public static KvException inDoubt(ErrorCode code, String message, Throwable cause) {
    return new KvException(code, Outcome.IN_DOUBT, message, cause);
  }

  /** Returns the reason for the failure. */
  public ErrorCode code() {
    return code;
  }

  /** Returns whether the failed call may have changed data. */
  public Outcome outcome() {
    return outcome;
  }

  /**
   * Returns whether retrying the call is both safe and useful: the outcome is {@link
   * Outcome#NOT_APPLIED} and the code is {@linkplain ErrorCode#isRetryable transient}.
   */
  public boolean isRetryable() {
    return outcome == Outcome.NOT_APPLIED && code.isRetryable();
  }

  /**
   * Returns whether the store lacks the operation, as an older release or a standalone node may.
   * Test this before falling back to another operation: the code {@link ErrorCode#UNSUPPORTED} also
   * reports a failed handshake, which says nothing about the store.
   *
   * <p>An exception whose cause has the same code gives the answer of that cause.
   */
  public boolean isUnsupportedOperation() {
    return code == ErrorCode.UNSUPPORTED
        && (!(getCause() instanceof KvException cause)
            || cause.code != code
            || cause.isUnsupportedOperation());
  }
}
