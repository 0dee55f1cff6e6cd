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
  private volatile boolean isTotal;

  /** Returns the latest corruption that was found, or null if the engine is intact. */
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
    return failure instanceof KvException known
        && known.code() == ErrorCode.DAMAGED
        && recordRead(known);
  }

  /**
   * Like {@link #record}, for a read. There an I/O error means a bad sector or a truncated file.
   */
  public boolean recordRead(KvException failure) {
    if (!isUnreadable(failure)) {
      return false;
    }
    cause = failure;
    return isRepairable;
  }

  /** Returns whether a read has failed on data that another replica may have intact. */
  public static boolean isUnreadable(KvException failure) {
    return failure.code() == ErrorCode.DAMAGED || failure.code() == ErrorCode.IO_ERROR;
  }

  /** Returns whether another replica is healthy. */
  public boolean isRepairable() {
    return isRepairable;
  }

  /**
   * Forgets damage that a complete scrub no longer finds, because its entries were overwritten.
   *
   * @param before the {@link #cause} when that scrub began
   */
  @SuppressWarnings("ReferenceEquality") // Every later failure is another object.
  public void forgetIfUnchanged(@Nullable KvException before) {
    if (cause == before && !isInTheWay) {
      cause = null;
    }
  }

  /** Records that the next committed entry needs the damaged data. */
  void blockApplying() {
    isInTheWay = true;
  }

  /** Records that none of the data may be used. */
  void recordTotal(KvException why) {
    isTotal = true;
    isInTheWay = true;
    cause = why;
  }

  /**
   * Returns whether none of the data may be read or copied, even if no other replica is healthy.
   */
  public boolean isTotal() {
    return isTotal;
  }

  boolean pausesApplying() {
    return cause != null && (isInTheWay || isRepairing);
  }

  void clear() {
    isTotal = false;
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
