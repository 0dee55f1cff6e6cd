package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.SizeLimits;

/**
 * The feature levels on which the catalog's rules depend. A stored log can hold commands from below
 * them, and a command that was refused must be refused again when the log is replayed.
 */
public final class Levels {
  static final int EVENTUAL_POOLS = 4;
  static final int CONCURRENT_MOVES = 6;

  /** From this level on, the catalog accepts a {@link CatalogCommand.Elastic}. */
  public static final int ELASTIC_POOLS = 10;

  /** From this level on, a keyspace can raise its limits, and can have keys of over 480 bytes. */
  public static final int LONG_KEYS = 24;

  private Levels() {}

  /** Returns the key limit that a new keyspace gets at a feature level, given a node's settings. */
  public static int keyLimit(SizeLimits settings, int level) {
    return level >= LONG_KEYS ? settings.keyBytes() : SizeLimits.DEFAULT.keyBytes();
  }
}
