package dev.quoin.kv.examples;

import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.tck.consensus.ConsensusTck;

class SingleVoterTckTest extends ConsensusTck {
  @Override
  protected ConsensusFactory factory() {
    return new SingleVoterConsensus.Factory();
  }
}
