package dev.quoin.kv.internal.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * The rule by which clients and nodes derive the outcome of a call from its attempts and steps: the
 * call has the strongest of their outcomes, in the order NOT_APPLIED, IN_DOUBT, PARTIAL. A step
 * that succeeded and changed data counts as PARTIAL.
 */
public final class Outcomes {
  private Outcomes() {}

  /**
   * Returns the outcome of a request that may have been executed, but whose result is unknown: a
   * write is IN_DOUBT, and a read, which changes nothing, is NOT_APPLIED.
   */
  public static Outcome ifUnknown(boolean isWrite) {
    return isWrite ? Outcome.IN_DOUBT : Outcome.NOT_APPLIED;
  }

  /** Returns the outcome of two attempts or steps together. Their order does not matter. */
  public static Outcome combine(Outcome one, Outcome other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  /**
   * Returns the failure for a layer to report if its other attempts or steps have the outcome
   * {@code others}.
   *
   * <p>The protocol promises that a request that fails with SESSION_EXPIRED was not executed, and
   * clients then resend it in a new session. That code therefore becomes UNAVAILABLE if the others
   * may have changed data.
   */
  public static KvException after(Outcome others, KvException failure) {
    if (others == Outcome.NOT_APPLIED) {
      return failure;
    }
    ErrorCode code =
        failure.code() == ErrorCode.SESSION_EXPIRED ? ErrorCode.UNAVAILABLE : failure.code();
    return new KvException(
        code, combine(others, failure.outcome()), String.valueOf(failure.getMessage()), failure);
  }

  /** Returns the failure with the stronger outcome, or the later one if the outcomes are equal. */
  public static KvException stronger(@Nullable KvException earlier, KvException later) {
    return earlier == null || combine(earlier.outcome(), later.outcome()) == later.outcome()
        ? later
        : earlier;
  }

  /**
   * Returns the outcome of one attempt at one shard. A shard that does not know the session
   * executes nothing, yet reports IN_DOUBT on behalf of the earlier attempts, which a caller that
   * tracks them knows better.
   */
  public static Outcome ofAttempt(KvException failure) {
    return failure.code() == ErrorCode.SESSION_EXPIRED && failure.outcome() == Outcome.IN_DOUBT
        ? Outcome.NOT_APPLIED
        : failure.outcome();
  }
}
