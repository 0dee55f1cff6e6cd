package dev.quoin.kv.bench.workload;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The versions that each key may have while several threads overwrite it again and again.
 *
 * <p>The order of overlapping writes is unknown, so they all store the same version. The next
 * version begins only when the key has no write in flight. Once any write of a version has
 * returned, every earlier version is therefore stale.
 */
final class RacingLedger {
  /** In a state, set until the first write of the newest version has returned. */
  private static final long UNCONFIRMED = 1L << 31;

  private static final long IN_FLIGHT = UNCONFIRMED - 1;
  private static final long NEXT_VERSION = 1L << 32;

  /** For each key, the number of overwrites, that flag, and the number of writes in flight. */
  private final AtomicLongArray states;

  /** Creates a ledger in which each key has version 1. */
  RacingLedger(long entries) {
    states = new AtomicLongArray(Math.toIntExact(entries));
  }

  /** Announces a write, and returns the version that it must store. */
  int begin(long ordinal) {
    return version(
        states.updateAndGet(
            (int) ordinal,
            state ->
                (state & IN_FLIGHT) == 0 ? state + NEXT_VERSION + UNCONFIRMED + 1 : state + 1));
  }

  /** Records that an announced write has returned. */
  void end(long ordinal) {
    states.updateAndGet((int) ordinal, state -> (state & ~UNCONFIRMED) - 1);
  }

  /** Returns the oldest version that a read may find if it begins now. */
  int oldest(long ordinal) {
    long state = states.get((int) ordinal);
    return version(state) - ((state & UNCONFIRMED) == 0 ? 0 : 1);
  }

  /** Returns the newest version that a read may have found if it has ended by now. */
  int newest(long ordinal) {
    return version(states.get((int) ordinal));
  }

  private static int version(long state) {
    return 1 + (int) (state / NEXT_VERSION);
  }
}
