/**
 * The default consensus, on MicroRaft. Applications need only {@link
 * dev.quoin.kv.consensus.raft.MicroRaftFactory}, to name it.
 */
@SuppressWarnings("module") // The target of the export is compiled after this module.
module dev.quoin.kv.consensus {
  requires transitive dev.quoin.kv.spi;
  requires dev.quoin.kv.internal;
  requires microraft;
  requires org.slf4j;
  requires static com.google.errorprone.annotations;
  requires static com.google.guice;

  exports dev.quoin.kv.consensus.raft;
  exports dev.quoin.kv.consensus.raft.loop to
      dev.quoin.kv.testkit;

  provides dev.quoin.kv.spi.consensus.ConsensusFactory with
      dev.quoin.kv.consensus.raft.MicroRaftFactory;
}
