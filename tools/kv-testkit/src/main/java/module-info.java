/** Clusters for tests: real nodes in one process, or a deterministic simulation on one thread. */
module dev.quoin.kv.testkit {
  requires transitive dev.quoin.kv.client;
  requires transitive dev.quoin.kv.log;
  requires transitive dev.quoin.kv.server;
  requires transitive dev.quoin.kv.tck;
  requires dev.quoin.kv.storage.mmap;
  requires dev.quoin.kv.internal;

  exports dev.quoin.kv.testkit;
  exports dev.quoin.kv.testkit.simulation;
}
