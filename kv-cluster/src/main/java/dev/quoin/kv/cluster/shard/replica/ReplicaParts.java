package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.core.history.HistoryBudget;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.concurrent.Executor;

/**
 * The dependencies of a replica.
 *
 * @param log the group's log, from which committed entries are reread
 * @param readIndex runs quorum rounds for linearizable reads
 * @param loop runs tasks on the group's Raft loop, never inline
 * @param applyExecutor runs apply tasks, never inline
 * @param history limits the change history kept for watches
 * @param memory limits the other memory of the node's replicas
 */
public record ReplicaParts(
    ReplicaLog log,
    Proposer proposer,
    ReadIndex readIndex,
    Executor loop,
    Executor applyExecutor,
    HistoryBudget history,
    ReplicaMemory memory,
    Platform platform,
    ReplicaOptions options,
    ReplicaListener listener) {}
