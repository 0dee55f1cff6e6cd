package dev.quoin.kv.cli.command;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.nio.charset.CharacterCodingException;

/** The exit codes of a command that has not succeeded. Scripts depend on their values. */
public final class ExitCodes {
  /** The key is absent, or a condition was not met. */
  public static final int NOT_FOUND = 1;

  /** The arguments, the configuration or the credentials are wrong, so a retry would fail too. */
  public static final int USAGE = 2;

  /** The store could not execute the command, as when no node is reachable or the disk is full. */
  public static final int UNAVAILABLE = 3;

  /** The change may have been applied. */
  static final int IN_DOUBT = 4;

  /** A store or a backup has damaged data. */
  public static final int DAMAGED = 5;

  /** {@code kv lock} has lost its lock, and has stopped the command that ran under it. */
  public static final int LOCK_LOST = 6;

  private ExitCodes() {}

  static int of(Throwable failure) {
    if (!(failure instanceof KvException known)) {
      return failure instanceof UsageException || failure instanceof CharacterCodingException
          ? USAGE
          : UNAVAILABLE;
    }
    if (known.code() == ErrorCode.DAMAGED) {
      return DAMAGED;
    }
    if (known.outcome() != Outcome.NOT_APPLIED) {
      return IN_DOUBT;
    }
    return switch (known.code()) {
      case CONDITION_FAILED, HISTORY_GONE -> NOT_FOUND;
      case UNAUTHENTICATED, FORBIDDEN -> USAGE;
      case INVALID_ARGUMENT,
          TOO_LARGE,
          NOT_FOUND,
          CROSS_SHARD,
          UNSUPPORTED,
          WRONG_ENGINE,
          FORMAT_TOO_NEW ->
          USAGE;
      default -> UNAVAILABLE;
    };
  }
}
