package dev.quoin.kv.consensus.raft;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.raft.loop.LoopThreads;
import dev.quoin.kv.consensus.raft.loop.MicroRaftVersion;
import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.consensus.ConsensusContext;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.runtime.Threads;

/**
 * Starts Raft, as MicroRaft implements it. This is the default consensus, named {@code microraft}.
 * The factory can be created without the library, which a node on another consensus does not need.
 */
public final class MicroRaftFactory implements ConsensusFactory {
  /** Creates the factory. */
  public MicroRaftFactory() {}

  @Override
  public String name() {
    return DEFAULT_NAME;
  }

  @Override
  public void check() {
    try {
      MicroRaftVersion.check();
    } catch (NoClassDefFoundError e) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "the consensus microraft needs io.microraft:microraft:%s, which is not on the class path; add it, or choose another in quoin.cluster.consensus"
              .formatted(MicroRaftVersion.REQUIRED),
          e);
    }
  }

  @Override
  public Consensus start(ConsensusContext context) {
    return new MicroRaftConsensus(
        context, (name, loops) -> LoopThreads.start(Threads.system(), name, loops));
  }
}
