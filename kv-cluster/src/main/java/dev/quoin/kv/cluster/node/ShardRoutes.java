package dev.quoin.kv.cluster.node;

import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.hosting.EventualGroups;
import dev.quoin.kv.cluster.hosting.EventualRing;
import dev.quoin.kv.cluster.hosting.Replication;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.routing.EventualShard;
import dev.quoin.kv.cluster.routing.GroupLeaders;
import dev.quoin.kv.cluster.routing.QuorumView;
import dev.quoin.kv.cluster.routing.RoutedShard;
import dev.quoin.kv.cluster.routing.ShardReads;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Connects each shard of the catalog to its local and remote replicas. Thread-safe. */
final class ShardRoutes {
  private final CatalogView view;
  private final PeerNodes peerNodes;
  private final EventualRing ring;
  private final RoutedShard.Context raft;
  private final EventualShard.Context eventual;
  private final ShardReads reads;
  private final Map<Long, Shard> shards = new ConcurrentHashMap<>();

  ShardRoutes(
      NodeLifecycle.Context node,
      Platform platform,
      GroupLeaders leads,
      QuorumView quorums,
      ClusterCalls calls,
      Replication local) {
    EventualGroups groups = local.eventual();
    this.view = node.view();
    this.peerNodes = node.peerNodes();
    this.ring = groups.ring();
    this.raft =
        new RoutedShard.Context(
            node.directory().identity().node(),
            local.groups(),
            local.peerHealth(),
            leads,
            calls.shards(),
            calls.retries(),
            quorums,
            platform.random(),
            platform.tracer());
    this.eventual =
        new EventualShard.Context(
            groups::get, ring, calls.shards(), groups.stamps(), view, node.clock());
    this.reads = new ShardReads(raft, node.shards());
  }

  Shard get(long group) {
    Shard shard = shards.get(group);
    return shard != null ? shard : shards.computeIfAbsent(group, this::route);
  }

  /** Returns the reader that sends one message to each node for several Raft shards. */
  ShardReads reads() {
    return reads;
  }

  private Shard route(long group) {
    return ring.isEventual(group)
        ? new EventualShard(group, () -> otherReplicas(group), eventual)
        : new RoutedShard(group, () -> otherReplicas(group), raft);
  }

  private List<String> otherReplicas(long group) {
    CatalogState.Group known = view.state().groups().get(group);
    return known == null
        ? List.of()
        : peerNodes.live().entrySet().stream()
            .filter(each -> known.replicas().contains(each.getValue().identity().id().text()))
            .map(Map.Entry::getKey)
            .toList();
  }
}
