package dev.quoin.kv.records;

/** What the cluster of a search goes through. */
enum Trouble {
  NONE,

  /** Overlapping faults of nodes and links, under which any call may fail. */
  FAILOVERS,

  /** Restarts, replacements, splits and so on, one at a time. */
  ROUTINE_EVENTS;

  static Trouble of(long seed) {
    return seed % 2 != 0 ? FAILOVERS : seed % 4 == 0 ? ROUTINE_EVENTS : NONE;
  }
}
