package dev.quoin.kv.consensus.cluster.catalog;

/**
 * The feature levels on which the catalog's rules depend. A stored log can hold commands from below
 * them, and a command that was refused must be refused again when the log is replayed.
 */
public final class Levels {
  static final int EVENTUAL_POOLS = 4;
  static final int CONCURRENT_MOVES = 6;

  /** From this level on, the catalog accepts a {@link CatalogCommand.Elastic}. */
  public static final int ELASTIC_POOLS = 10;

  private Levels() {}
}
