package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.cluster.shard.log.SharedLog;
import dev.quoin.kv.cluster.shard.peer.GroupPeers;
import dev.quoin.kv.cluster.shard.replica.ReplicaListener;
import dev.quoin.kv.cluster.shard.replica.ReplicaMemory;
import dev.quoin.kv.cluster.shard.replica.ReplicaOptions;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaEngine;
import dev.quoin.kv.cluster.shard.snapshot.Throttle;
import dev.quoin.kv.cluster.shard.space.Admission;
import dev.quoin.kv.cluster.shard.space.DiskSpace;
import dev.quoin.kv.core.history.HistoryBudget;
import dev.quoin.kv.core.snapshot.HeldSnapshots;
import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;
import java.util.concurrent.Executor;

/**
 * The dependencies that all replicas on a node share.
 *
 * @param directory the parent of each replica's directory
 * @param log the node's shared log, which {@code consensus} syncs
 * @param admission rejects the writes that a replica would have no room for
 * @param history limits the change history kept for watches
 * @param memory limits the other memory of the replicas
 * @param readThreads run the reads that may span many shards
 * @param peers makes the calls between replicas that are not part of Raft
 * @param throttle limits the rate of snapshot transfers
 * @param snapshotEvery the number of entries between two snapshots of a shard
 * @param listener receives replica events; the node must stop if a replica fails
 */
public record GroupParts(
    Platform platform,
    Path directory,
    SharedLog log,
    DiskSpace diskSpace,
    Admission admission,
    PeerHealth peerHealth,
    Disposal disposal,
    DroppedKeyspaces dropped,
    HeapShare heap,
    HistoryBudget history,
    ReplicaMemory memory,
    HeldSnapshots.Budget snapshotBudget,
    Consensus consensus,
    Executor applyExecutor,
    ReadThreads readThreads,
    ReadRounds rounds,
    GroupPeers peers,
    ReplicaEngine.Opener opener,
    Throttle throttle,
    int snapshotEvery,
    ReplicaOptions replica,
    ReplicaListener listener) {
  /** Opens or creates the directory of a group's replica. */
  public ReplicaDirectory openDirectory(long group) {
    return ReplicaDirectory.open(platform.files(), directory.resolve(Long.toString(group)));
  }
}
