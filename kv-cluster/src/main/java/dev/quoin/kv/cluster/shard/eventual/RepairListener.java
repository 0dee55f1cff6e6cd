package dev.quoin.kv.cluster.shard.eventual;

/** Receives the results of anti-entropy. May be called on any thread and must not block. */
public interface RepairListener {
  /**
   * Called after a session with peer {@code node} that transferred any data.
   *
   * @param entries the number of missing writes that were fetched, possibly 0
   * @param bytes the bytes transferred in both directions
   */
  void repaired(long group, String node, int entries, long bytes);
}
