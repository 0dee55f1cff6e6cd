package dev.quoin.kv.consensus.cluster.node;

import dev.quoin.kv.consensus.cluster.ClusterOptions;
import dev.quoin.kv.consensus.cluster.hosting.Replication;
import dev.quoin.kv.consensus.cluster.membership.CatalogView;
import dev.quoin.kv.consensus.cluster.membership.ClusterClock;
import dev.quoin.kv.consensus.cluster.membership.PeerNodes;
import dev.quoin.kv.consensus.cluster.recovery.ReplicaExport;
import dev.quoin.kv.consensus.cluster.routing.CatalogAccess;
import dev.quoin.kv.consensus.cluster.routing.GroupLeaders;
import dev.quoin.kv.consensus.cluster.routing.QuorumView;
import dev.quoin.kv.consensus.cluster.routing.RetryQueue;
import dev.quoin.kv.consensus.peer.Kind;
import dev.quoin.kv.consensus.peer.PeerCalls;
import dev.quoin.kv.consensus.peer.ShardCalls;
import dev.quoin.kv.consensus.peer.ShardService;
import dev.quoin.kv.consensus.transaction.Coordinators;
import dev.quoin.kv.core.export.RemoteExport;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.PeerLink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the nodes of one cluster ask of each other: changes of the catalog, and what their replicas
 * can do. There as soon as a node knows to which cluster it belongs. Thread-safe.
 */
final class ClusterCalls implements PeerNodes.LinkUser, AutoCloseable {
  /** How many heartbeats a request waits for a majority to be there: an election takes few. */
  private static final int TIMEOUT_HEARTBEATS = 12;

  private final PeerCalls calls;
  private final RetryQueue attempts;
  private final CatalogAccess catalog;
  private final ShardCalls shards;
  private final Coordinators coordinators;

  /**
   * Makes the calls, and serves those of others.
   *
   * @param replication the replicas of this node, once there are any
   */
  ClusterCalls(
      ClusterOptions options,
      Platform platform,
      ClusterClock clock,
      String clusterId,
      CatalogView view,
      GroupLeaders leads,
      QuorumView majorities,
      Supplier<@Nullable Replication> replication) {
    this.calls = new PeerCalls(options.node(), ChannelRouter.calls(clusterId), platform);
    Duration timeout = options.heartbeat().multipliedBy(TIMEOUT_HEARTBEATS);
    this.attempts = new RetryQueue(platform.clock(), timeout);
    this.shards = new ShardCalls(calls, platform.clock());
    this.coordinators = new Coordinators(calls, platform.clock());
    this.catalog =
        new CatalogAccess(
            calls,
            platform,
            view,
            attempts,
            majorities,
            leads,
            () -> {
              Replication own = replication.get();
              return own == null ? null : own.catalog();
            });
    ReplicaExport export = new ReplicaExport(replication, clock);
    calls.serve(
        Kind.EXPORT,
        (from, call) ->
            CompletableFuture.supplyAsync(
                () -> RemoteExport.answer(export, call), platform.scheduler()::execute));
    ShardService.start(
        calls,
        platform.clock(),
        group -> {
          Replication own = replication.get();
          return own == null ? null : own.shard(group);
        });
  }

  PeerCalls peers() {
    return calls;
  }

  RetryQueue attempts() {
    return attempts;
  }

  CatalogAccess catalog() {
    return catalog;
  }

  Coordinators coordinators() {
    return coordinators;
  }

  ShardCalls shards() {
    return shards;
  }

  @Override
  public void connect(String node, PeerLink urgent, PeerLink bulk) {
    calls.connect(node, urgent, bulk);
  }

  @Override
  public void disconnect(String node) {
    calls.disconnect(node);
  }

  void tick() {
    calls.tick();
    attempts.tick();
  }

  /** Fails what waits and what was asked, and serves nobody any more. May be called twice. */
  @Override
  public void close() {
    attempts.close();
    calls.close();
  }
}
