package dev.quoin.kv.consensus.raft;

import com.google.inject.AbstractModule;
import dev.quoin.kv.spi.consensus.ConsensusFactory;

/** A Guice module that chooses MicroRaft as the consensus of a cluster's node or member. */
public final class MicroRaftModule extends AbstractModule {
  /** Creates the module. */
  public MicroRaftModule() {}

  @Override
  protected void configure() {
    bind(ConsensusFactory.class).toInstance(new MicroRaftFactory());
  }
}
