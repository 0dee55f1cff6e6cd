package dev.quoin.kv.tck.history;

import java.util.function.IntPredicate;

/**
 * A call in the form that {@link Linearization} uses. The state of a key is a number: {@link
 * #ABSENT}, {@link #UNREAD}, or the rank of its version among all versions of the key, from 1.
 *
 * @param operation the call
 * @param beganNanos the earliest time at which it may take effect
 * @param endedNanos the latest time at which it may take effect, or {@link Operation#NEVER}
 * @param needs accepts the states that are consistent with its result
 * @param last the highest rank at which {@code needs} can hold
 * @param effect how it changes the key
 * @param rank for a put, the rank of its version, or 0 if that is unknown
 */
record Step(
    Operation operation,
    long beganNanos,
    long endedNanos,
    IntPredicate needs,
    int last,
    Effect effect,
    int rank) {
  /** The key has no entry. */
  static final int ABSENT = 0;

  /** The key holds the value of an in-doubt put that no read returned. */
  static final int UNREAD = -1;

  /** The rank of a version that no call wrote or read. It matches no state. */
  static final int UNKNOWN = -2;

  enum Effect {
    NONE,
    PUT,
    REMOVE
  }

  boolean isCertain() {
    return endedNanos != Operation.NEVER;
  }
}
