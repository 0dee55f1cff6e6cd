package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.cluster.shard.log.SharedLog;
import dev.quoin.kv.cluster.shard.space.DiskSpace;
import dev.quoin.kv.spi.consensus.ConsensusContext;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Gives a node's consensus its shared log.
 *
 * @param synced receives the duration of each sync, in nanoseconds
 * @param failed receives errors that are fatal to the node
 */
public record NodeConsensusContext(
    NodeId node,
    Platform platform,
    Duration heartbeat,
    long memoryBytes,
    long channel,
    SharedLog log,
    DiskSpace diskSpace,
    LongConsumer synced,
    Consumer<Throwable> failed)
    implements ConsensusContext {
  @Override
  public long written() {
    return log.written();
  }

  @Override
  public void sync() {
    long began = platform.clock().nanos();
    log.sync();
    synced.accept(platform.clock().nanos() - began);
  }

  @Override
  public boolean hasRoom(long bytes) {
    return diskSpace.hasRoom(bytes);
  }

  @Override
  public void halted(Throwable cause) {
    failed.accept(cause);
  }
}
