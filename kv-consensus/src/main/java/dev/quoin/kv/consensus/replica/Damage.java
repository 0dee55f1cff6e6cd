package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * What a replica knows about corruption in its engine, from its discovery until a snapshot replaces
 * the engine. The replica's log is intact, so it still votes and acknowledges entries. Thread-safe.
 */
public final class Damage {
  private volatile @Nullable KvException cause;
  private volatile boolean isRepairable;
  private volatile boolean isInTheWay;
  private volatile boolean isRepairing;

  /** Returns the first corruption that was found, or null if the engine is intact. */
  public @Nullable KvException cause() {
    return cause;
  }

  /** Sets whether another replica is healthy, so that it can serve instead and supply a copy. */
  public void setRepairable(boolean now) {
    isRepairable = now;
  }

  /** Sets whether a copy is being fetched. Applying then pauses, or it would overtake the copy. */
  public void setRepairing(boolean now) {
    isRepairing = now;
  }

  /** Records a failure of the engine, and returns whether it is damage that can be repaired. */
  boolean record(Throwable failure) {
    if (!(failure instanceof KvException known) || known.code() != ErrorCode.DAMAGED) {
      return false;
    }
    if (cause == null) {
      cause = known;
    }
    return isRepairable;
  }

  /** Records that the next committed entry needs the damaged data. */
  void blockApplying() {
    isInTheWay = true;
  }

  boolean pausesApplying() {
    return cause != null && (isInTheWay || isRepairing);
  }

  void clear() {
    isInTheWay = false;
    cause = null;
  }

  /** Returns the failure that sends a caller to another replica. */
  KvException tryElsewhere() {
    return new KvException(
        ErrorCode.UNAVAILABLE,
        Outcome.NOT_APPLIED,
        "this replica is damaged and is being rebuilt; try another replica",
        cause);
  }
}
