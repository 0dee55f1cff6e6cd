package dev.quoin.kv.consensus.cluster;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.catalog.CatalogResult;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A cluster, as one of its nodes takes part in it. Thread-safe. */
public interface Cluster extends AutoCloseable {
  /** Returns the name of this node. */
  String node();

  /** Returns what the catalog's replica or copy on this node knows; it may be a little behind. */
  CatalogState catalog();

  /** Returns the map of {@link #catalog}, with the leaders that this node knows of. */
  ShardMap shardMap();

  /**
   * Has a change of the catalog carried out by whatever node leads it.
   *
   * @return what was decided, once this node knows of it as well; a refusal is a KvException, as is
   *     every failure
   */
  CompletableFuture<CatalogResult.Accepted> change(CatalogCommand command, long deadlineNanos);

  /**
   * Completes when the nodes that are present know an epoch of the catalog, or after a short
   * timeout. Never fails.
   */
  default CompletableFuture<Void> spread(long epoch, long deadlineNanos) {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Returns a shard by the number of its group.
   *
   * @throws KvException NOT_FOUND if the catalog has none of this number
   */
  Shard shard(long group);

  /**
   * Says that this node coordinates a transaction until the returned task is run. Groups soon
   * release what they hold for a transaction that no node coordinates.
   */
  Runnable coordinate(TransactionId id);

  /**
   * Returns what there is to say of each pool of mode eventual, for people: how this node sees it.
   */
  default Map<String, String> eventualPools() {
    Map<String, String> pools = new TreeMap<>();
    eventualStatus().forEach((pool, status) -> pools.put(pool, status.describe()));
    return pools;
  }

  /** Returns how this node sees each pool of mode eventual, by its name. */
  default Map<String, EventualPoolStatus> eventualStatus() {
    return Map.of();
  }

  /** Returns the current time. */
  ClusterTime time();

  /** Returns what is missing of the cluster. */
  default ClusterHealth health() {
    return ClusterHealth.WELL;
  }

  /** Returns what an operator should look at, one sentence for each topic. */
  default Map<String, String> warnings() {
    return Map.of();
  }

  /** Returns how the replicas on this node are doing, in the order of their groups. */
  List<ReplicaStatus> replicas();

  /** Returns how many sessions of clients the replicas on this node know of. */
  default int sessions() {
    return 0;
  }

  /** Returns the whole cluster, as backups read it. */
  default Export export() {
    throw KvException.notApplied(ErrorCode.UNSUPPORTED, "this cluster cannot be backed up");
  }

  /** Returns about how many bytes the log has on disk that all replicas on this node share. */
  long logBytes();

  /** Says where this node serves clients, by the name of the wire, so that others can be told. */
  void serves(Map<String, Endpoint> endpoints);

  /**
   * Has other nodes told how this one is doing when they ask, whatever the form of that is. Does
   * nothing unless overridden.
   *
   * @param report is run on a thread that may be held up
   */
  default void reports(Supplier<Bytes> report) {}

  /**
   * Asks another node how it is doing.
   *
   * @return what it was given by {@link #reports}, or a KvException: UNSUPPORTED if it is of a
   *     release that tells nothing
   */
  default CompletableFuture<Bytes> report(String node, long deadlineNanos) {
    return CompletableFuture.failedFuture(
        KvException.notApplied(ErrorCode.UNSUPPORTED, "nodes tell each other nothing here"));
  }

  /**
   * Returns what is completed when this node must stop, as a device or a replica has failed: with
   * IN_DOUBT and one sentence that says so. It takes part in nothing any more.
   */
  CompletableFuture<KvException> failure();

  /** Runs a task when this was closed; at once if it was. Does nothing unless overridden. */
  default void whenClosed(Runnable task) {}

  /**
   * Hands over what this node leads, as far as others are there to take it, ends its replicas and
   * makes durable what they hold. Blocks. May be called twice.
   */
  @Override
  void close();
}
