package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.spi.event.ListenerGuard;
import org.jspecify.annotations.Nullable;

/** Wraps an application's listener so that its exceptions cannot affect replication. */
record GuardedClusterListener(ClusterListener listener, ListenerGuard guard)
    implements ClusterListener {
  GuardedClusterListener(ClusterListener listener) {
    this(listener, new ListenerGuard(listener));
  }

  @Override
  public void logSynced(long nanos) {
    guard.tell(() -> listener.logSynced(nanos));
  }

  @Override
  public void ledBy(long group, @Nullable String leader, int term) {
    guard.tell(() -> listener.ledBy(group, leader, term));
  }

  @Override
  public void proposed(int commands, int bytes) {
    guard.tell(() -> listener.proposed(commands, bytes));
  }

  @Override
  public void applied(int entries, long nanos) {
    guard.tell(() -> listener.applied(entries, nanos));
  }

  @Override
  public void repaired(long group, String node, int entries, long bytes) {
    guard.tell(() -> listener.repaired(group, node, entries, bytes));
  }

  @Override
  public void readRound(int reads, long nanos) {
    guard.tell(() -> listener.readRound(reads, nanos));
  }

  @Override
  public void replicasDiffer(long group) {
    guard.tell(() -> listener.replicasDiffer(group));
  }
}
