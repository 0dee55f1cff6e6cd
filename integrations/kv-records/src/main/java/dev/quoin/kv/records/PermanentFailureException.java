package dev.quoin.kv.records;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by a {@link JobHandler} for a failure that no retry can fix. The job becomes a dead letter
 * at once, and a recurring task waits for its next occurrence. It may also be the cause of the
 * exception that the handler throws.
 */
public final class PermanentFailureException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception without a cause. */
  public PermanentFailureException(String message) {
    super(message);
  }

  /** Creates an exception with a cause. */
  public PermanentFailureException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
