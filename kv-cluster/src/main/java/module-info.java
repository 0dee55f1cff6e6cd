/**
 * Replicas, shards and the membership of a cluster. Applications need only {@link
 * dev.quoin.kv.consensus.cluster.ClusterListener}.
 */
@SuppressWarnings("module") // The targets of the exports are compiled after this module.
module dev.quoin.kv.cluster {
  requires transitive dev.quoin.kv.core;
  requires dev.quoin.kv.internal;
  requires static com.google.errorprone.annotations;

  exports dev.quoin.kv.consensus.cluster;
  exports dev.quoin.kv.cluster;
  exports dev.quoin.kv.cluster.catalog to
      dev.quoin.kv.member,
      dev.quoin.kv.server,
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.cluster.node to
      dev.quoin.kv.server;
  exports dev.quoin.kv.cluster.recovery to
      dev.quoin.kv.server,
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.cluster.requests to
      dev.quoin.kv.server;
  exports dev.quoin.kv.cluster.shard.peer to
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.cluster.placement to
      dev.quoin.kv.server,
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.cluster.shard.replica to
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.cluster.shard.state to
      dev.quoin.kv.testkit;
  exports dev.quoin.kv.cluster.shard.space to
      dev.quoin.kv.server,
      dev.quoin.kv.testkit;
}
