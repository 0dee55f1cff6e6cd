package dev.quoin.kv.cluster.shard.state;

import java.util.List;

/**
 * The outcome of a transaction over several groups.
 *
 * @param time the hybrid time of the commit, or 0 if the transaction was aborted
 * @param others the groups that must learn the outcome before this record is deleted
 */
public record Decision(long time, List<Long> others) {
  static final Decision ABORTED = new Decision(0, List.of());

  public Decision {
    others = List.copyOf(others);
  }
}
