package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.entry.TableReader;
import org.jspecify.annotations.Nullable;

/**
 * What a replica of either kind of pool knows about corruption in its engine, from its discovery
 * until a copy replaces the engine. A replica that cannot apply the next entry is <em>parked</em>
 * until then, whether or not there is another one to copy from. Its log is intact, so a Raft
 * replica still votes and acknowledges entries. Thread-safe.
 */
public final class Damage {
  /** What the replica can still do. It only gets worse, until the engine is replaced. */
  private enum State {
    APPLYING,
    PARKED,
    UNUSABLE
  }

  private volatile State state = State.APPLYING;
  private volatile @Nullable KvException cause;
  private volatile boolean hasHealthyPeer;
  private volatile boolean isRepairing;

  /** Returns the latest corruption that was found, or null if the engine is intact. */
  public @Nullable KvException cause() {
    return cause;
  }

  /** Sets whether another replica is healthy, so that it can serve instead. */
  public void setHealthyPeer(boolean exists) {
    hasHealthyPeer = exists;
  }

  /** Returns whether another replica is healthy. */
  public boolean hasHealthyPeer() {
    return hasHealthyPeer;
  }

  /** Sets whether a copy is being fetched. Applying then pauses, or it would overtake the copy. */
  public void setRepairing(boolean now) {
    isRepairing = now;
  }

  /** Records the failure of a read if it is damage, and returns whether it is. */
  public boolean recordRead(KvException failure) {
    if (!TableReader.isUnreadable(failure)) {
      return false;
    }
    cause = failure;
    return true;
  }

  /**
   * Forgets damage that a complete scrub no longer finds, because its entries were overwritten.
   *
   * @param before the {@link #cause} when that scrub began
   */
  @SuppressWarnings("ReferenceEquality") // Every later failure is another object.
  public void forgetIfUnchanged(@Nullable KvException before) {
    if (cause == before && !isParked()) {
      cause = null;
    }
  }

  /** Records that the replica cannot apply entries. */
  public synchronized void park(KvException why) {
    state = isTotal() ? State.UNUSABLE : State.PARKED;
    cause = why;
  }

  /** Returns whether the replica applies nothing until its engine is replaced. */
  public boolean isParked() {
    return state != State.APPLYING;
  }

  /** Records that none of the data may be used. */
  synchronized void recordTotal(KvException why) {
    state = State.UNUSABLE;
    cause = why;
  }

  /**
   * Returns whether none of the data may be read or copied, even if no other replica is healthy.
   */
  public boolean isTotal() {
    return state == State.UNUSABLE;
  }

  boolean pausesApplying() {
    return isParked() || (isRepairing && cause != null);
  }

  synchronized void clear() {
    state = State.APPLYING;
    cause = null;
  }

  /** Returns the failure that sends a caller to another replica. */
  public KvException tryElsewhere() {
    KvException why = cause;
    return new KvException(
        ErrorCode.UNAVAILABLE,
        Outcome.NOT_APPLIED,
        "this replica is damaged and waits to be rebuilt from another one"
            + (why == null ? "" : " (" + why.getMessage() + ")"),
        why);
  }
}
