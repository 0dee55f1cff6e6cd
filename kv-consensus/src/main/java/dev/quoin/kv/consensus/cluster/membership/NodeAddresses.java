package dev.quoin.kv.consensus.cluster.membership;

import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.ClusterOptions;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where other nodes are looked for, by the catalog and the configuration. For one thread at a time.
 */
public final class NodeAddresses {
  /** The key of the peer endpoint among a node's endpoints in the catalog. */
  public static final String PEER = "peer";

  private final ClusterOptions options;
  private final PeerNodes neighbours;
  private CatalogState met = CatalogState.EMPTY;

  public NodeAddresses(ClusterOptions options, PeerNodes neighbours) {
    this.options = options;
    this.neighbours = neighbours;
  }

  /** Goes by a state of the catalog; returns whether it is another one than last time. */
  public boolean follow(CatalogState state) {
    boolean isNew = state.epoch() != met.epoch();
    if (isNew) {
      meet(state);
    }
    neighbours.lookElsewhere(places(state));
    neighbours.forgetLost(this::isExpected);
    return isNew;
  }

  /** Goes where the catalog says that nodes have moved to; where they were may be somebody else. */
  private void meet(CatalogState state) {
    for (CatalogState.Node node : state.nodes().values()) {
      CatalogState.Node before = met.nodes().get(node.name());
      Endpoint peer = node.endpoints().get(PEER);
      if (peer != null && (before == null || !peer.equals(before.endpoints().get(PEER)))) {
        neighbours.meet(node.name(), peer);
      }
    }
    met = state;
  }

  /**
   * Returns the founders that may be in two places. The catalog knows of each node that has moved,
   * but not if all have: then only their configuration says where they are.
   */
  private Map<String, List<Endpoint>> places(CatalogState state) {
    Map<String, List<Endpoint>> places = new TreeMap<>();
    options
        .founders()
        .forEach(
            (name, configured) -> {
              CatalogState.Node known = state.nodes().get(name);
              Endpoint last = known == null ? null : known.endpoints().get(PEER);
              if (last != null && !last.equals(configured) && !name.equals(options.node())) {
                places.put(name, List.of(last, configured));
              }
            });
    return places;
  }

  private boolean isExpected(String node) {
    CatalogState.Node known = met.nodes().get(node);
    return known == null
        ? options.founders().containsKey(node)
        : known.state() != CatalogState.NodeState.REMOVED;
  }
}
