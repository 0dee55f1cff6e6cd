package dev.quoin.kv.consensus.cluster.routing;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.membership.CatalogView;
import dev.quoin.kv.consensus.cluster.membership.PeerNodes;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether so many of a group's replicas are there that it can decide anything, as far as this node
 * hears of them. Thread-safe.
 */
public final class QuorumView {
  private final CatalogView view;
  private final PeerNodes neighbours;
  private final String self;

  public QuorumView(CatalogView view, PeerNodes neighbours, String self) {
    this.view = view;
    this.neighbours = neighbours;
    this.self = self;
  }

  /** Returns what whoever waits for a group without a majority is told; null if it has one. */
  @Nullable KvException missing(long group) {
    CatalogState.Group known = view.state().groups().get(group);
    if (known == null) {
      return null;
    }
    Collection<String> present = neighbours.present().keySet();
    List<String> all = known.replicas().stream().map(id -> new NodeId(id).name()).toList();
    List<String> there =
        all.stream()
            .filter(
                name -> name.equals(self) || present.contains(name) || neighbours.via(name) != null)
            .toList();
    if (there.size() > all.size() / 2) {
      return null;
    }
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE,
        "no majority for group %s: of its replicas on %s only %s can be reached; see `kv status`"
            .formatted(
                group,
                String.join(", ", all),
                there.isEmpty() ? "none" : String.join(", ", there)));
  }
}
