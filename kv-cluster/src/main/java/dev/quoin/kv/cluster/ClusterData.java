package dev.quoin.kv.cluster;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.replica.ShardQuery;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The part of a {@link Cluster} that routes and serves reads and writes. */
@Internal
public interface ClusterData {
  /** Returns the name of this node. */
  String node();

  /** Returns this node's copy of the catalog, which may lag slightly behind the leader's. */
  CatalogState catalog();

  /** Returns the shard map of {@link #catalog}, with the leaders that this node knows. */
  ShardMap shardMap();

  /**
   * Returns the first epoch in which this node has seen the keyspace that has a name now, or {@link
   * Long#MAX_VALUE} if none has it. An older shard map may show a dropped keyspace of that name.
   */
  long firstEpochOf(String keyspace);

  /** Returns the cluster's current time and this node's clock skew. */
  ClusterTime time();

  /** Returns the memory for the stored data that this node's calls collect. */
  WorkingMemory workingMemory();

  /**
   * Returns the shard with the given group number.
   *
   * @throws KvException NOT_FOUND if the catalog has no such shard
   */
  Shard shard(long group);

  /**
   * Calls {@link Shard#read} on several shards of one pool, with as few messages as possible.
   *
   * @return one result for each query
   */
  default List<CompletableFuture<ReadResult>> read(
      List<ShardQuery> queries, Consistency consistency, long deadlineNanos) {
    return queries.stream()
        .map(
            each -> shard(each.group()).read(each.query(), consistency, each.seen(), deadlineNanos))
        .toList();
  }

  /**
   * Registers this node as the coordinator of a transaction until the caller runs the returned
   * task. Shards soon release the locks of a transaction that has no coordinator.
   */
  Runnable coordinate(TransactionId id);

  /** Counts a write that this node admits to a keyspace with a quota. Does nothing by default. */
  default void countWrite(int keyspace, long bytes) {}
}
