package dev.quoin.kv.storage.mmap.index;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Measures what an old version of a tree does not share with a newer one. It visits only the nodes
 * that differ, and their children.
 */
final class TreeDifference {
  private TreeDifference() {}

  /** Returns the memory that {@code older} takes in addition to {@code newer}. */
  static long bytes(Node older, Node newer) {
    long bytes = older.bytes();
    List<Node> olds = List.of(older);
    List<Node> news = List.of(newer);
    while (!olds.isEmpty() && !news.isEmpty()) {
      int oldHeight = height(olds.get(0));
      int newHeight = height(news.get(0));
      if (oldHeight > newHeight) {
        olds = children(olds);
      } else if (oldHeight < newHeight) {
        news = children(news);
      } else if (oldHeight == 0) {
        return bytes - sharedByLeaves(olds, news);
      } else {
        Set<Node> shared = new HashSet<>(olds);
        shared.retainAll(new HashSet<>(news));
        bytes -= shared.stream().mapToLong(Node::bytes).sum();
        olds = children(olds.stream().filter(node -> !shared.contains(node)).toList());
        news = children(news.stream().filter(node -> !shared.contains(node)).toList());
      }
    }
    return bytes;
  }

  /** Two different leaves may still share their heads. */
  @SuppressWarnings("ReferenceEquality") // An unchanged leaf is shared.
  private static long sharedByLeaves(List<Node> olds, List<Node> news) {
    IdentityHashMap<long[], Node> byHeads = new IdentityHashMap<>(news.size());
    news.forEach(leaf -> byHeads.put(((Leaf) leaf).heads, leaf));
    long bytes = 0;
    for (Node leaf : olds) {
      Node successor = byHeads.get(((Leaf) leaf).heads);
      if (successor != null) {
        bytes += successor == leaf ? leaf.bytes() : leaf.entries() * Long.BYTES;
      }
    }
    return bytes;
  }

  private static int height(Node node) {
    return node instanceof Inner inner ? 1 + height(inner.children[0]) : 0;
  }

  private static List<Node> children(List<Node> level) {
    List<Node> below = new ArrayList<>();
    level.forEach(node -> Collections.addAll(below, ((Inner) node).children));
    return below;
  }
}
