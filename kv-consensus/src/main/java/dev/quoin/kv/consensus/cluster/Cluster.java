package dev.quoin.kv.consensus.cluster;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.catalog.CatalogResult;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.replica.ReadResult;
import dev.quoin.kv.consensus.replica.ShardQuery;
import dev.quoin.kv.consensus.space.Fullness;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.internal.ReplicaHealth;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One node's interface to its cluster. Thread-safe. Deadlines are on the platform's monotonic
 * clock.
 */
public interface Cluster extends AutoCloseable {
  /** Returns the name of this node. */
  String node();

  /** Returns this node's copy of the catalog, which may lag slightly behind the leader's. */
  CatalogState catalog();

  /** Returns the shard map of {@link #catalog}, with the leaders that this node knows. */
  ShardMap shardMap();

  /**
   * Submits a command to the catalog's leader.
   *
   * @return the result, once this node has learned the change too or the deadline has passed; fails
   *     with a {@link KvException}, also if the catalog refuses the command
   */
  CompletableFuture<CatalogResult.Accepted> change(CatalogCommand command, long deadlineNanos);

  /**
   * Returns a future that completes when all live nodes have reached a catalog epoch, or after a
   * short timeout. The future never fails.
   */
  default CompletableFuture<Void> spread(long epoch, long deadlineNanos) {
    return CompletableFuture.completedFuture(null);
  }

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

  /**
   * Starts doubling the shard count of a pool, unless that split has already been started.
   *
   * @param shards the pool's shard count before the split
   * @return completes once the split is recorded; fails with NO_SPACE if a node lacks room for it
   */
  default CompletableFuture<?> split(String pool, long shards, long deadlineNanos) {
    return CompletableFuture.failedFuture(
        KvException.notApplied(ErrorCode.UNSUPPORTED, "this cluster does not support splits"));
  }

  /** Returns the progress of each split as text, by pool. Only the catalog's leader knows it. */
  default Map<String, String> splits() {
    return Map.of();
  }

  /** Counts a write that this node admits to a keyspace with a quota. Does nothing by default. */
  default void countWrite(int keyspace, long bytes) {}

  /**
   * Returns the size of each keyspace with a quota, by number. Only the catalog's leader knows it.
   */
  default Map<Integer, Long> keyspaceBytes() {
    return Map.of();
  }

  /** Returns {@link #eventualStatus} as one human-readable line per pool. */
  default Map<String, String> eventualPools() {
    Map<String, String> pools = new TreeMap<>();
    eventualStatus().forEach((pool, status) -> pools.put(pool, status.describe()));
    return pools;
  }

  /** Returns this node's view of each eventual pool, by pool name. */
  default Map<String, EventualPoolStatus> eventualStatus() {
    return Map.of();
  }

  /** Returns the cluster's current time and this node's clock skew. */
  ClusterTime time();

  /** Returns the unreachable nodes and degraded groups, as seen from this node. */
  default ClusterHealth health() {
    return ClusterHealth.HEALTHY;
  }

  /** Returns the replicas on this node that are not healthy, by group. */
  default Map<Long, ReplicaHealth> replicaHealth() {
    return Map.of();
  }

  /** Returns how full this node and each live peer is, by name. Earlier releases report nothing. */
  default Map<String, Fullness> fullness() {
    return Map.of();
  }

  /** Returns warnings for the operator, as one sentence per topic. */
  default Map<String, String> warnings() {
    return Map.of();
  }

  /** Returns the status of each replica on this node, ordered by group. */
  List<ReplicaStatus> replicas();

  /** Returns the largest number of client sessions that any replica on this node tracks. */
  default int sessions() {
    return 0;
  }

  /** Returns the view of the whole cluster that backups read. */
  default Export export() {
    throw KvException.notApplied(ErrorCode.UNSUPPORTED, "this cluster does not support backups");
  }

  /** Returns the approximate size on disk of the log that this node's replicas share. */
  long logBytes();

  /** Publishes this node's client endpoints, keyed by protocol name, in the catalog. */
  void serves(Map<String, Endpoint> endpoints);

  /**
   * Sets the source of the status report that other nodes fetch with {@link #report}. The format is
   * up to the caller, and the supplier may block. Does nothing by default.
   */
  default void reports(Supplier<Bytes> report) {}

  /**
   * Fetches the status report of another node.
   *
   * @return the bytes from that node's {@link #reports} supplier; fails with a {@link KvException},
   *     whose code is UNSUPPORTED if the node's release has no reports
   */
  default CompletableFuture<Bytes> report(String node, long deadlineNanos) {
    return CompletableFuture.failedFuture(
        KvException.notApplied(
            ErrorCode.UNSUPPORTED, "this cluster does not support node status reports"));
  }

  /**
   * Returns a future that completes after a fatal error, such as a failed disk or replica. Its
   * value is an IN_DOUBT exception that gives the reason. The node no longer participates in the
   * cluster and must be stopped.
   */
  CompletableFuture<KvException> failure();

  /** Runs a task after {@link #close}, or now if already closed. Does nothing by default. */
  default void whenClosed(Runnable task) {}

  /**
   * Transfers leadership to other nodes where possible, then stops the replicas and syncs their
   * data. Blocks. Idempotent.
   */
  @Override
  void close();
}
