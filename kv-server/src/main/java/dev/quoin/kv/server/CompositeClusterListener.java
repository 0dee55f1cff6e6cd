package dev.quoin.kv.server;

import dev.quoin.kv.consensus.cluster.ClusterListener;
import org.jspecify.annotations.Nullable;

/**
 * Forwards each event to the node's own listener, which never throws, and then to the
 * application's.
 */
record CompositeClusterListener(ClusterListener builtIn, ClusterListener application)
    implements ClusterListener {
  @Override
  public void logSynced(long nanos) {
    builtIn.logSynced(nanos);
    application.logSynced(nanos);
  }

  @Override
  public void ledBy(long group, @Nullable String leader, int term) {
    builtIn.ledBy(group, leader, term);
    application.ledBy(group, leader, term);
  }

  @Override
  public void proposed(int commands, int bytes) {
    builtIn.proposed(commands, bytes);
    application.proposed(commands, bytes);
  }

  @Override
  public void applied(int entries, long nanos) {
    builtIn.applied(entries, nanos);
    application.applied(entries, nanos);
  }

  @Override
  public void repaired(long group, String node, int entries, long bytes) {
    builtIn.repaired(group, node, entries, bytes);
    application.repaired(group, node, entries, bytes);
  }

  @Override
  public void readRound(int reads, long nanos) {
    builtIn.readRound(reads, nanos);
    application.readRound(reads, nanos);
  }
}
