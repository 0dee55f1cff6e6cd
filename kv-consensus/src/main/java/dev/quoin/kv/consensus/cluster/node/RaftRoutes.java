package dev.quoin.kv.consensus.cluster.node;

import dev.quoin.kv.consensus.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.consensus.cluster.membership.NodeIdentity;
import dev.quoin.kv.consensus.cluster.membership.PeerNodes;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.consensus.raft.transport.MessageRouter;
import dev.quoin.kv.spi.transport.PeerLink;
import java.util.HashMap;
import java.util.Map;

/**
 * Routes Raft messages to peers whose heartbeat gave their cluster and incarnation. Thread-safe.
 */
final class RaftRoutes implements PeerNodes.LinkUser {
  private final MessageRouter router;
  private final String clusterId;
  private final Map<String, MessageRouter.Links> links = new HashMap<>();
  private final Map<String, NodeId> connected = new HashMap<>();

  RaftRoutes(MessageRouter router, String clusterId) {
    this.router = router;
    this.clusterId = clusterId;
  }

  @Override
  public synchronized void connect(String node, PeerLink urgent, PeerLink bulk) {
    disconnect(node);
    links.put(node, new MessageRouter.Links(urgent, bulk));
  }

  @Override
  public synchronized void disconnect(String node) {
    links.remove(node);
    NodeId id = connected.remove(node);
    if (id != null) {
      router.disconnect(id);
    }
  }

  synchronized void onHeartbeat(NodeHeartbeat heartbeat) {
    NodeIdentity identity = heartbeat.identity();
    MessageRouter.Links peerLinks = links.get(heartbeat.node());
    if (peerLinks == null || !identity.isMember() || !identity.clusterId().equals(clusterId)) {
      return;
    }
    NodeId before = connected.put(heartbeat.node(), identity.id());
    if (!identity.id().equals(before)) {
      router.connect(identity.id(), peerLinks);
      if (before != null) {
        router.disconnect(before);
      }
    }
  }
}
