package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The ids of the nodes that hold a group, in order of preference as coordinator. There is one set
 * before a move and one after it. A quorum needs a majority of each, as in Raft's joint consensus,
 * so that any two quorums intersect.
 */
public record Members(List<String> before, List<String> after) {
  public Members {
    before = List.copyOf(before);
    after = List.copyOf(after);
  }

  /** Returns the members of a group, which are empty if the catalog has no such group. */
  public static Members of(CatalogState state, long group) {
    CatalogState.Group known = state.groups().get(group);
    if (known == null) {
      return new Members(List.of(), List.of());
    }
    ActiveMove active = state.moves().get(group);
    String add = active == null ? null : active.move().add();
    String remove = active == null ? null : active.move().remove();
    Set<String> before = new TreeSet<>(known.replicas());
    Set<String> after = new TreeSet<>(known.replicas());
    if (add != null) {
      before.remove(add);
      after.add(add);
    }
    if (remove != null) {
      after.remove(remove);
    }
    return new Members(inOrder(before, group), inOrder(after, group));
  }

  /** Rotates the ids by the group number, which spreads the coordinator role over the nodes. */
  private static List<String> inOrder(Collection<String> ids, long group) {
    List<String> order = new ArrayList<>(ids);
    if (!order.isEmpty()) {
      Collections.rotate(order, -(int) (group % order.size()));
    }
    return order;
  }

  /** Returns the members of both sets, starting with those that remain after the move. */
  public Collection<String> all() {
    if (before.equals(after)) {
      return after;
    }
    Set<String> all = new LinkedHashSet<>(after);
    all.addAll(before);
    return all;
  }

  /** Returns whether {@code ids} contains a majority of both sets. */
  public boolean isMajority(Collection<String> ids) {
    return isMajority(before, ids) && isMajority(after, ids);
  }

  private static boolean isMajority(List<String> all, Collection<String> ids) {
    return all.stream().filter(ids::contains).count() > all.size() / 2;
  }

  /** Returns the node name in a node id. */
  public static String name(String id) {
    return new NodeId(id).name();
  }
}
