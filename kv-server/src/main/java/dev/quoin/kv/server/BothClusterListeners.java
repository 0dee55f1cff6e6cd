package dev.quoin.kv.server;

import dev.quoin.kv.consensus.cluster.ClusterListener;
import org.jspecify.annotations.Nullable;

/** Forwards each event to two listeners. The second misses it if the first throws. */
record BothClusterListeners(ClusterListener first, ClusterListener second)
    implements ClusterListener {
  @Override
  public void logSynced(long nanos) {
    first.logSynced(nanos);
    second.logSynced(nanos);
  }

  @Override
  public void ledBy(long group, @Nullable String leader, int term) {
    first.ledBy(group, leader, term);
    second.ledBy(group, leader, term);
  }

  @Override
  public void proposed(int commands, int bytes) {
    first.proposed(commands, bytes);
    second.proposed(commands, bytes);
  }

  @Override
  public void applied(int entries, long nanos) {
    first.applied(entries, nanos);
    second.applied(entries, nanos);
  }

  @Override
  public void repaired(long group, String node, int entries, long bytes) {
    first.repaired(group, node, entries, bytes);
    second.repaired(group, node, entries, bytes);
  }

  @Override
  public void readRound(int reads, long nanos) {
    first.readRound(reads, nanos);
    second.readRound(reads, nanos);
  }

  @Override
  public void replicasDiffer(long group) {
    first.replicasDiffer(group);
    second.replicasDiffer(group);
  }
}
