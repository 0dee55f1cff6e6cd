package dev.quoin.kv.cluster.placement;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.routing.KeyHash;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * A consistent-hash ring (Karger et al., 1997). Each node has many points on the ring of 64-bit
 * hashes, and a position prefers the nodes in the clockwise order of their points. Adding or
 * removing a node does not change the relative order of the others. Immutable, and independent of
 * the order in which the nodes are given.
 */
final class HashRing {
  /**
   * The number of points per node. Over 40 rings of ten nodes, the largest share of a ring relative
   * to the mean was 1.40 with 16 points, 1.20 with 64, 1.14 with 128, 1.10 with 256 and 1.07 with
   * 512. {@link Placement} evens out the rest, so more points would not help.
   */
  static final int POINTS = 128;

  private final TreeMap<Long, String> ring = new TreeMap<>(Long::compareUnsigned);
  private final int nodes;

  HashRing(Collection<String> nodes) {
    this(nodes, POINTS);
  }

  HashRing(Collection<String> nodes, int points) {
    Set<String> distinct = Set.copyOf(nodes);
    this.nodes = distinct.size();
    for (String node : distinct) {
      for (int i = 0; i < points; i++) {
        // Resolve a collision by name, so that the result does not depend on insertion order.
        ring.merge(position(node + "/" + i), node, (a, b) -> a.compareTo(b) < 0 ? a : b);
      }
    }
  }

  /** Returns the position of a name on the ring. */
  static long position(String name) {
    return KeyHash.of(Bytes.utf8(name));
  }

  /** Returns all nodes in a position's order of preference. */
  List<String> preferences(long position) {
    Set<String> found = new LinkedHashSet<>();
    for (String node : ring.tailMap(position, true).values()) {
      if (found.add(node) && found.size() == nodes) {
        return List.copyOf(found);
      }
    }
    found.addAll(ring.headMap(position, false).values());
    return new ArrayList<>(found);
  }
}
