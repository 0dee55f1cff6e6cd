/**
 * Replication and cluster membership. Used by {@code kv-server}, which assembles a node, and by
 * tests. Applications need only {@link dev.quoin.kv.consensus.cluster.ClusterListener}.
 */
@SuppressWarnings("module") // The simulation is compiled after this module.
module dev.quoin.kv.consensus {
  requires transitive dev.quoin.kv.core;
  requires microraft;
  requires org.slf4j;
  requires static com.google.errorprone.annotations;

  exports dev.quoin.kv.consensus.catalog;
  exports dev.quoin.kv.consensus.cluster;
  exports dev.quoin.kv.consensus.cluster.node;
  exports dev.quoin.kv.consensus.cluster.recovery;
  exports dev.quoin.kv.consensus.peer to
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.consensus.placement;
  exports dev.quoin.kv.consensus.raft.codec;
  exports dev.quoin.kv.consensus.raft.loop;
  exports dev.quoin.kv.consensus.replica;
  exports dev.quoin.kv.consensus.space;
  exports dev.quoin.kv.consensus.transaction;
}
