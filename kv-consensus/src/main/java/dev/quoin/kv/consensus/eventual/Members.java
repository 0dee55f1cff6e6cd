package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Who holds a group, by the ids of the nodes, in the order in which they coordinate its writes.
 * While a replica moves these are two sets, and whoever needs a majority needs one of each: so
 * nobody can have a majority without having heard of what others had one for.
 *
 * @param before those who held it when the move began
 * @param after those who will when it has ended
 */
public record Members(List<String> before, List<String> after) {
  /** Keeps copies. */
  public Members {
    before = List.copyOf(before);
    after = List.copyOf(after);
  }

  /** Returns the members of a group; nobody if the catalog does not know it. */
  public static Members of(CatalogState state, long group) {
    CatalogState.Group known = state.groups().get(group);
    if (known == null) {
      return new Members(List.of(), List.of());
    }
    ActiveMove active = state.moves().get(group);
    @Nullable String add = null;
    @Nullable String remove = null;
    if (active != null) {
      add = active.move().add();
      remove = active.move().remove();
    }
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

  /** Each node is the first one for as many groups as the others. */
  private static List<String> inOrder(Collection<String> ids, long group) {
    List<String> order = new ArrayList<>(ids);
    if (!order.isEmpty()) {
      Collections.rotate(order, -(int) (group % order.size()));
    }
    return order;
  }

  /** Returns all of them, first those who stay. */
  public Collection<String> all() {
    if (before.equals(after)) {
      return after;
    }
    Set<String> all = new LinkedHashSet<>(after);
    all.addAll(before);
    return all;
  }

  /** Returns whether these are enough to decide for all. */
  public boolean isMajority(Collection<String> ids) {
    return isMajority(before, ids) && isMajority(after, ids);
  }

  private static boolean isMajority(List<String> all, Collection<String> ids) {
    return all.stream().filter(ids::contains).count() > all.size() / 2;
  }

  /** Returns the name of a node with this id. */
  public static String name(String id) {
    return new NodeId(id).name();
  }
}
