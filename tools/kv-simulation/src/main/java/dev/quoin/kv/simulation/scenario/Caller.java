package dev.quoin.kv.simulation.scenario;

import dev.quoin.kv.spi.internal.Internal;

/**
 * One kind of call that an {@link OrdinaryTenant} makes, with the checks of its results. It knows
 * nothing of the events. Its methods run on simulated threads, and throw an {@link AssertionError}
 * for a wrong result.
 */
@Internal
public interface Caller {
  /**
   * Makes some calls and checks them. A round may be cut short, or find the keyspace empty, so it
   * relies only on what it has written itself. No other round has the same ID.
   */
  void round(String id);

  /**
   * Makes calls that write nothing. They replace the rounds while the keyspace must stay absent,
   * and must succeed on a full store.
   */
  default void read() {}

  /** Stops any background work that would create the keyspace, until the next round. */
  default void stopWriting() {}

  /** Deletes what the last round has left. It must succeed on a full store. */
  default void freeSpace() {}

  /** Writes a key that the rounds use too. Returns false if this kind has none. */
  default boolean contend() {
    return false;
  }

  /** Returns the longest pause after a step. A load that never ends makes short ones. */
  default int maxPauseMillis() {
    return OrdinaryTenant.MAX_PAUSE_MILLIS;
  }

  /** Returns whether the calls depend on one replica, and so may fail when that stops or moves. */
  default boolean usesSnapshots() {
    return false;
  }
}
