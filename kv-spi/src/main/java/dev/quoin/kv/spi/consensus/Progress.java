package dev.quoin.kv.spi.consensus;

import java.util.Map;

/**
 * The positions in a group's log, as one member saw them at one moment.
 *
 * @param commitIndex the last entry that this member has committed
 * @param matchIndexes the last entry that each other member is known to have; empty unless this
 *     member is the leader
 */
public record Progress(long commitIndex, Map<NodeId, Long> matchIndexes) {
  /** Copies the map. */
  public Progress {
    matchIndexes = Map.copyOf(matchIndexes);
  }
}
