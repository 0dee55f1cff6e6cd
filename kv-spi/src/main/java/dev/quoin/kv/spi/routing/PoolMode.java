package dev.quoin.kv.spi.routing;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.Locale;

/** The replication mode of a pool. */
public enum PoolMode {
  /** Raft orders all writes of a shard and commits each on a majority of the replicas. */
  RAFT,
  /** Any replica accepts writes, and conflicts are resolved by last write wins. */
  EVENTUAL;

  /**
   * Returns the mode with the given lower-case name.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if there is no such mode
   */
  public static PoolMode of(String name) {
    for (PoolMode mode : values()) {
      if (mode.toString().equals(name)) {
        return mode;
      }
    }
    throw KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT, "mode: " + name + " (expected: raft or eventual)");
  }

  /** Returns the name of this mode in lower case. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
