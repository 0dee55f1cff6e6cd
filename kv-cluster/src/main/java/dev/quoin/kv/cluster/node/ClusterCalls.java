package dev.quoin.kv.cluster.node;

import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.hosting.Replication;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.membership.ClusterClock;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.recovery.ReplicaExport;
import dev.quoin.kv.cluster.routing.CatalogClient;
import dev.quoin.kv.cluster.routing.GroupLeaders;
import dev.quoin.kv.cluster.routing.QuorumView;
import dev.quoin.kv.cluster.routing.RetryQueue;
import dev.quoin.kv.cluster.shard.group.ReadRounds;
import dev.quoin.kv.cluster.shard.peer.Kind;
import dev.quoin.kv.cluster.shard.peer.PeerCalls;
import dev.quoin.kv.cluster.shard.peer.ShardCalls;
import dev.quoin.kv.cluster.shard.peer.ShardService;
import dev.quoin.kv.cluster.transaction.Coordinators;
import dev.quoin.kv.core.export.RemoteExport;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.PeerLink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The clients and servers for requests between the nodes of a cluster: catalog changes, shard
 * operations and exports. Created as soon as the node knows its cluster id. Thread-safe.
 */
final class ClusterCalls implements PeerNodes.LinkUser, AutoCloseable {
  /** The timeout of {@link RetryQueue}, in heartbeats; long enough for an election. */
  private static final int TIMEOUT_HEARTBEATS = 12;

  private final PeerCalls calls;
  private final RetryQueue retries;
  private final CatalogClient catalog;
  private final ShardCalls shards;
  private final ReadRounds rounds;
  private final Coordinators coordinators;

  /** Starts serving other nodes. {@code replication} supplies null until the node is a member. */
  ClusterCalls(
      ClusterOptions options,
      Platform platform,
      ClusterClock clock,
      String clusterId,
      CatalogView view,
      GroupLeaders leads,
      QuorumView quorums,
      Supplier<@Nullable Replication> replication) {
    this.calls =
        new PeerCalls(options.node(), ChannelRouter.calls(clusterId), platform, options.heap());
    Duration timeout = options.heartbeat().multipliedBy(TIMEOUT_HEARTBEATS);
    this.retries = new RetryQueue(platform.clock(), timeout);
    this.shards = new ShardCalls(calls, platform.clock());
    this.rounds = new ReadRounds(shards, platform.clock());
    this.coordinators = new Coordinators(calls, platform.clock());
    this.catalog =
        new CatalogClient(
            calls,
            platform,
            view,
            retries,
            quorums,
            leads,
            () -> {
              Replication own = replication.get();
              return own == null ? null : own.catalog();
            });
    ReplicaExport export = new ReplicaExport(replication, clock, platform.scheduler());
    calls.serve(
        Kind.EXPORT,
        (from, call) ->
            CompletableFuture.supplyAsync(
                () -> RemoteExport.serve(export, call), platform.scheduler()::executeBlocking));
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

  RetryQueue retries() {
    return retries;
  }

  CatalogClient catalog() {
    return catalog;
  }

  Coordinators coordinators() {
    return coordinators;
  }

  ReadRounds rounds() {
    return rounds;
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
    retries.tick();
    rounds.tick();
  }

  /** Fails all queued and in-flight requests and stops serving. Idempotent. */
  @Override
  public void close() {
    retries.close();
    calls.close();
  }
}
