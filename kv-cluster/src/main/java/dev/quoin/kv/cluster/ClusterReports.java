package dev.quoin.kv.cluster;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.core.operation.EvictionLog;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.ReplicaStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The part of a {@link Cluster} that reports its status to operators. */
@Internal
public interface ClusterReports {
  /** Returns the unreachable nodes and degraded groups, as seen from this node. */
  default ClusterHealth health() {
    return ClusterHealth.HEALTHY;
  }

  /** Returns which groups keep a caught-up majority without a node. Does not block. */
  default Redundancy redundancy() {
    return Redundancy.UNKNOWN;
  }

  /**
   * Returns the nodes whose peer ports refuse connections. Any other node that does not respond may
   * be running behind a partition.
   */
  default Set<String> stoppedNodes() {
    return Set.of();
  }

  /**
   * Returns a responding node that has data of a Raft shard without being one of its replicas, or
   * null. That is the target of a move, or else a node that held the shard before a recovery.
   */
  default @Nullable String remainder(long group) {
    return null;
  }

  /** Returns the highest feature level that each responding node supports, by name. */
  default Map<String, Integer> runningLevels() {
    return Map.of();
  }

  /**
   * Returns whether the engine of a node holds long keys, or null if it has not reported that to
   * this node. A node keeps the engine of its directory, so an old report is still true.
   */
  default @Nullable Boolean holdsLongKeys(CatalogState.Node node) {
    return null;
  }

  /** Returns whether this node, or one that responds to it, has the catalog of a cluster. */
  default boolean knowsFormedCluster() {
    return false;
  }

  /** Returns whether this node may have another cluster's directory, and so must not serve. */
  default boolean isDirectoryInDoubt() {
    return false;
  }

  /** Returns a sentence on the founders that this node's list omits, or an empty string. */
  default String omittedFounders() {
    return "";
  }

  /** Returns warnings for the operator, as one sentence per topic. */
  default Map<String, String> warnings() {
    return Map.of();
  }

  /** Returns the status of each replica on this node, ordered by group. */
  List<ReplicaStatus> replicas();

  /** Returns the replicas on this node that are not healthy, by group. */
  default Map<Long, ReplicaHealth> replicaHealth() {
    return Map.of();
  }

  /** Returns the faults that this node's scrub has found and no rebuild repairs, by group. */
  default Map<Long, String> findings() {
    return Map.of();
  }

  /** Returns the progress of the latest comparison that this node was asked for, if any. */
  default Optional<ComparisonProgress> comparison() {
    return Optional.empty();
  }

  /** Returns how full this node and each live peer is, by name. */
  default Map<String, Fullness> fullness() {
    return Map.of();
  }

  /** Returns the bytes done of each copy that this node is receiving, as text by group. */
  default Map<Long, String> copies() {
    return Map.of();
  }

  /** Returns the progress of each split as text, by pool. Only the catalog's leader knows it. */
  default Map<String, String> splits() {
    return Map.of();
  }

  /**
   * Returns the size of each keyspace with a quota, by number. Only the catalog's leader knows it.
   */
  default Map<Integer, Long> keyspaceBytes() {
    return Map.of();
  }

  /** Returns the keyspaces that have a capacity, with what this node has evicted as a leader. */
  default List<EvictionLog.Summary> evictions() {
    return List.of();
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

  /** Returns the largest number of client sessions that any replica on this node tracks. */
  default int sessions() {
    return 0;
  }

  /** Returns the number of snapshots that this node's replicas hold for clients. */
  default int snapshots() {
    return 0;
  }

  /** Returns the approximate size on disk of the log that this node's replicas share. */
  long logBytes();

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

  /** Describes what a node that has not joined its cluster waits for, as a noun phrase. */
  default String awaited() {
    return "the founders; check that they are running";
  }
}
