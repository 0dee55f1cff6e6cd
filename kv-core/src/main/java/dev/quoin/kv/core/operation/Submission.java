package dev.quoin.kv.core.operation;

/**
 * A command with the session data that makes it execute exactly once despite retries.
 *
 * @param session the client's session, or {@link #NO_SESSION}
 * @param sequence the number of the command within the session, from 1
 * @param acknowledged the number up to which the client has received all results, which can
 *     therefore be discarded
 * @param isExchange whether the command belongs to an {@link Exchange}. Only the leader's admission
 *     uses this, and the log does not store it
 */
public record Submission(
    long session, long sequence, long acknowledged, Command command, boolean isExchange) {
  /** The session number of a command that is executed each time it arrives. */
  public static final long NO_SESSION = 0;

  /** Throws an IllegalArgumentException if the session's sequence numbers are invalid. */
  public Submission {
    if (session != NO_SESSION && (sequence < 1 || acknowledged < 0 || acknowledged >= sequence)) {
      throw new IllegalArgumentException(
          "sequence: %s, acknowledged: %s (expected: 0 <= acknowledged < sequence)"
              .formatted(sequence, acknowledged));
    }
  }

  public Submission(long session, long sequence, long acknowledged, Command command) {
    this(session, sequence, acknowledged, command, false);
  }

  public static Submission of(Command command) {
    return new Submission(NO_SESSION, 0, 0, command);
  }

  /** Returns this submission with another value of {@link #isExchange}. */
  public Submission asExchange(boolean is) {
    return is == isExchange ? this : new Submission(session, sequence, acknowledged, command, is);
  }
}
