package dev.quoin.kv.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogResult;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.spi.internal.Internal;
import java.util.concurrent.CompletableFuture;

/** The part of a {@link Cluster} that changes its catalog and exports its data. */
@Internal
public interface ClusterAdministration {
  /**
   * Submits a command to the catalog's leader.
   *
   * @return the result, once this node has learned the change too or the deadline has passed; fails
   *     with a {@link KvException}, also if the catalog refuses the command
   */
  CompletableFuture<CatalogResult.Accepted> change(CatalogCommand command, long deadlineNanos);

  /**
   * Brings this node's copy of the catalog up to date.
   *
   * @return completes once the copy has every change that was committed before this call; fails
   *     with a {@link KvException} if that is not certain by the deadline
   */
  CompletableFuture<Void> catchUp(long deadlineNanos);

  /**
   * Returns a future that completes when all live nodes have reached a catalog epoch, or after a
   * short timeout. The future never fails.
   */
  default CompletableFuture<Void> spread(long epoch, long deadlineNanos) {
    return CompletableFuture.completedFuture(null);
  }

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

  /** Starts comparing the replicas of all Raft shards. See {@link ClusterReports#comparison}. */
  default void compareReplicas() {
    throw KvException.notApplied(ErrorCode.UNSUPPORTED, "this cluster does not compare replicas");
  }

  /** Returns the view of the whole cluster that backups read. */
  default Export export() {
    throw KvException.notApplied(ErrorCode.UNSUPPORTED, "this cluster does not support backups");
  }
}
