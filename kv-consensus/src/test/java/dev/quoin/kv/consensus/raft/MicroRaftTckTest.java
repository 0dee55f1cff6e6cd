package dev.quoin.kv.consensus.raft;

import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.tck.consensus.ReplicatedConsensusTck;

class MicroRaftTckTest extends ReplicatedConsensusTck {
  @Override
  protected ConsensusFactory factory() {
    return new MicroRaftFactory();
  }
}
