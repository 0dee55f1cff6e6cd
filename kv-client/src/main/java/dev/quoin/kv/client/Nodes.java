package dev.quoin.kv.client;

import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The nodes there are: those that the user named, and once a cluster has said who belongs to it
 * those, with the user's in reserve. Sends a call to a node that is well, and of those to the one
 * with the fewest calls.
 */
final class Nodes implements Interceptor {
  private final Function<Endpoint, Node> maker;
  private final List<Node> seeds;
  private final AtomicInteger turn = new AtomicInteger();

  /** Those that are not closed. Guarded by this. */
  private final Map<Endpoint, Node> open = new LinkedHashMap<>();

  private volatile List<Node> members;
  private boolean closed;

  /**
   * Makes the nodes that the user named.
   *
   * @param maker creates a node, given a way to ask whether any node is available
   */
  Nodes(Collection<Endpoint> endpoints, BiFunction<Endpoint, BooleanSupplier, Node> maker) {
    this.maker = endpoint -> maker.apply(endpoint, this::isAnyAvailable);
    endpoints.forEach(endpoint -> open.put(endpoint, this.maker.apply(endpoint)));
    this.seeds = List.copyOf(open.values());
    this.members = seeds;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    return choose(null).call(context, request, reply);
  }

  /**
   * Chooses a node.
   *
   * @param avoid the node to be chosen only if there is no other, or null
   */
  Node choose(@Nullable Node avoid) {
    List<Node> present = members;
    Node best = choose(present, avoid);
    if (present != seeds && best.isAway()) {
      Node reserve = choose(seeds, avoid);
      return reserve.isAway() ? best : reserve;
    }
    return best;
  }

  /** Chooses one of some nodes, of which there is at least one. */
  Node choose(List<Node> nodes, @Nullable Node avoid) {
    if (nodes.size() == 1) {
      return nodes.get(0);
    }
    int start = Math.floorMod(turn.getAndIncrement(), nodes.size());
    Node best = nodes.get(start);
    for (int i = 1; i < nodes.size(); i++) {
      Node other = nodes.get((start + i) % nodes.size());
      if (best == avoid || (other != avoid && isBetter(other, best))) {
        best = other;
      }
    }
    return best;
  }

  /** Returns the preferred nodes and then all others, but those that seem unreachable last. */
  List<Node> ranked(List<Node> preferred) {
    List<Node> reachable = new ArrayList<>();
    List<Node> suspect = new ArrayList<>();
    for (List<Node> nodes : List.of(preferred, members, seeds)) {
      for (Node node : nodes) {
        if (!reachable.contains(node) && !suspect.contains(node)) {
          (node.isSuspect() ? suspect : reachable).add(node);
        }
      }
    }
    reachable.addAll(suspect);
    return reachable;
  }

  private boolean isAnyAvailable() {
    return members.stream().anyMatch(node -> !node.isAway());
  }

  private static boolean isBetter(Node one, Node other) {
    int difference = one.reluctance() - other.reluctance();
    return difference < 0 || (difference == 0 && one.load() < other.load());
  }

  /** Returns the node at an endpoint, and makes it if there is none. */
  Node at(Endpoint endpoint) {
    Node node;
    boolean late;
    synchronized (this) {
      node = open.computeIfAbsent(endpoint, maker);
      late = closed;
    }
    if (late) {
      node.close();
    }
    return node;
  }

  /** Says which nodes the cluster has now; others end when their calls have. */
  void become(Collection<Node> cluster) {
    List<Node> now = List.copyOf(new LinkedHashSet<>(cluster));
    List<Node> left;
    synchronized (this) {
      left =
          open.values().stream()
              .filter(node -> !now.contains(node) && !seeds.contains(node))
              .toList();
      open.values().removeAll(left);
      members = now.isEmpty() ? seeds : now;
    }
    left.forEach(Node::retire);
  }

  List<NodeStatus> status() {
    return all().stream().map(Node::status).toList();
  }

  private synchronized List<Node> all() {
    return List.copyOf(open.values());
  }

  void close() {
    synchronized (this) {
      closed = true;
    }
    all().forEach(Node::close);
  }
}
