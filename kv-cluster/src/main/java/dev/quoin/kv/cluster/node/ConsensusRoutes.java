package dev.quoin.kv.cluster.node;

import dev.quoin.kv.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.cluster.membership.NodeIdentity;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.transport.PeerLink;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Connects the consensus to each peer once a heartbeat has identified it. Thread-safe. */
final class ConsensusRoutes implements PeerNodes.LinkUser {
  private record Links(PeerLink urgent, PeerLink bulk) {}

  private final Consensus consensus;
  private final String clusterId;
  private final Map<String, Links> links = new HashMap<>();
  private final Map<String, NodeId> connected = new ConcurrentHashMap<>();

  ConsensusRoutes(Consensus consensus, String clusterId) {
    this.consensus = consensus;
    this.clusterId = clusterId;
  }

  @Override
  public synchronized void connect(String node, PeerLink urgent, PeerLink bulk) {
    disconnect(node);
    links.put(node, new Links(urgent, bulk));
  }

  @Override
  public synchronized void disconnect(String node) {
    links.remove(node);
    NodeId id = connected.remove(node);
    if (id != null) {
      consensus.disconnect(id);
    }
  }

  @Override
  public void refusedBy(String node) {
    NodeId id = connected.get(node);
    if (id != null) {
      consensus.refusedBy(id);
    }
  }

  synchronized void onHeartbeat(NodeHeartbeat heartbeat) {
    NodeIdentity identity = heartbeat.identity();
    Links peerLinks = links.get(heartbeat.node());
    if (peerLinks == null || !identity.isMember() || !identity.clusterId().equals(clusterId)) {
      return;
    }
    NodeId before = connected.put(heartbeat.node(), identity.id());
    if (!identity.id().equals(before)) {
      consensus.connect(identity.id(), peerLinks.urgent(), peerLinks.bulk());
      if (before != null) {
        consensus.disconnect(before);
      }
    }
  }
}
