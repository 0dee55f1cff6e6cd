/**
 * Replication and cluster membership. Applications need only {@link
 * dev.quoin.kv.consensus.cluster.ClusterListener}, and {@link
 * dev.quoin.kv.consensus.raft.MicroRaftFactory} to name the default consensus.
 */
@SuppressWarnings("module") // The targets of the exports are compiled after this module.
module dev.quoin.kv.consensus {
  requires transitive dev.quoin.kv.core;
  requires dev.quoin.kv.internal;
  requires microraft;
  requires org.slf4j;
  requires static com.google.errorprone.annotations;
  requires static com.google.guice;

  exports dev.quoin.kv.consensus.cluster;
  exports dev.quoin.kv.consensus.raft;
  exports dev.quoin.kv.consensus.catalog to
      dev.quoin.kv.member,
      dev.quoin.kv.server,
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.consensus.cluster.node to
      dev.quoin.kv.server;
  exports dev.quoin.kv.consensus.cluster.recovery to
      dev.quoin.kv.server,
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.consensus.cluster.requests to
      dev.quoin.kv.server;
  exports dev.quoin.kv.consensus.peer to
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.consensus.placement to
      dev.quoin.kv.server,
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.consensus.raft.loop to
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.consensus.replica to
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.consensus.space to
      dev.quoin.kv.server,
      dev.quoin.kv.testkit;

  provides dev.quoin.kv.spi.consensus.ConsensusFactory with
      dev.quoin.kv.consensus.raft.MicroRaftFactory;
}
