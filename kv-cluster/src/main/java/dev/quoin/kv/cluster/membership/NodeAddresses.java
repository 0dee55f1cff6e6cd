package dev.quoin.kv.cluster.membership;

import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Updates the addresses of peers from the catalog and the configuration. Not thread-safe. */
public final class NodeAddresses {
  /** The key of the peer endpoint among a node's endpoints in the catalog. */
  public static final String PEER = "peer";

  private final ClusterOptions options;
  private final PeerNodes peerNodes;
  private CatalogState applied = CatalogState.EMPTY;

  public NodeAddresses(ClusterOptions options, PeerNodes peerNodes) {
    this.options = options;
    this.peerNodes = peerNodes;
  }

  /** Applies a catalog state and returns whether its epoch differs from the previous one's. */
  public boolean follow(CatalogState state) {
    boolean isNew = state.epoch() != applied.epoch();
    if (isNew) {
      connectMoved(state);
    }
    peerNodes.tryOtherAddresses(candidates(state));
    peerNodes.forgetSilent(this::isExpected);
    return isNew;
  }

  /** Connects to each node whose address has changed; another node may now have the old one. */
  private void connectMoved(CatalogState state) {
    for (CatalogState.Node node : state.nodes().values()) {
      CatalogState.Node before = applied.nodes().get(node.name());
      Endpoint peer = node.endpoints().get(PEER);
      if (peer != null && (before == null || !peer.equals(before.endpoints().get(PEER)))) {
        peerNodes.addPeer(node.name(), peer);
      }
    }
    applied = state;
  }

  /**
   * Returns both addresses of each founder on which the catalog and the configuration disagree. The
   * catalog is normally right, but it is stale if all nodes have moved at once.
   */
  private Map<String, List<Endpoint>> candidates(CatalogState state) {
    Map<String, List<Endpoint>> candidates = new TreeMap<>();
    options
        .founders()
        .forEach((name, configured) -> {
          CatalogState.Node known = state.nodes().get(name);
          Endpoint last = known == null ? null : known.endpoints().get(PEER);
          if (last != null && !last.equals(configured) && !name.equals(options.node())) {
            candidates.put(name, List.of(last, configured));
          }
        });
    return candidates;
  }

  private boolean isExpected(String node) {
    CatalogState.Node known = applied.nodes().get(node);
    return known == null
        ? options.founders().containsKey(node)
        : known.state() != CatalogState.NodeState.REMOVED;
  }
}
