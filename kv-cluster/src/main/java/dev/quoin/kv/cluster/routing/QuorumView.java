package dev.quoin.kv.cluster.routing;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Determines from heartbeats whether a group has a reachable majority. Thread-safe. */
public final class QuorumView {
  private final CatalogView view;
  private final PeerNodes peerNodes;
  private final String self;

  public QuorumView(CatalogView view, PeerNodes peerNodes, String self) {
    this.view = view;
    this.peerNodes = peerNodes;
    this.self = self;
  }

  boolean isInSplit(long group) {
    return view.state().lineage().isChanging(group);
  }

  boolean isRetired(long group) {
    return view.state().lineage().isRetired(group);
  }

  /** Returns the error to report if a group has no reachable majority, or else null. */
  @Nullable KvException noQuorumError(long group) {
    CatalogState.Group known = view.state().groups().get(group);
    if (known == null) {
      return null;
    }
    Collection<String> live = peerNodes.live().keySet();
    List<String> all = known.replicas().stream().map(id -> new NodeId(id).name()).toList();
    List<String> reachable =
        all.stream()
            .filter(name -> name.equals(self) || live.contains(name) || peerNodes.via(name) != null)
            .toList();
    if (reachable.size() > all.size() / 2) {
      return null;
    }
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE,
        "no majority for group %s: its replicas are on %s, of which %s can be reached; see `kv status`"
            .formatted(
                group,
                String.join(", ", all),
                reachable.isEmpty() ? "none" : "only " + String.join(", ", reachable)));
  }
}
