package dev.quoin.kv.client.pool;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.NodeStatus;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Outage;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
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
 * The nodes known to the client, and load balancing across them. A call goes to the healthiest
 * node; ties go to the node with the fewest calls.
 *
 * <p>The configured endpoints (seeds) are used until a shard map lists the cluster's members. After
 * that the seeds are only a fallback.
 *
 * <p>Other nodes are preferred for 200 ms after a node responds with {@code OVERLOADED}, and for 2
 * seconds after a call to it ends with {@code UNAVAILABLE} or {@code DEADLINE_EXCEEDED}, because it
 * may be cut off from the cluster. This preference never fails a call.
 */
public final class Nodes implements Interceptor {
  private final Function<Endpoint, Node> factory;
  private final List<Node> seeds;
  private final AtomicInteger rotation = new AtomicInteger();

  /** The nodes that have not been retired. */
  @GuardedBy("this")
  private final Map<Endpoint, Node> open = new LinkedHashMap<>();

  private volatile List<Node> members;

  private volatile boolean closed;

  /** Creates the seed nodes. The factory also receives a test for whether any is worth trying. */
  public Nodes(
      Collection<Endpoint> endpoints, BiFunction<Endpoint, BooleanSupplier, Node> factory) {
    this.factory = endpoint -> factory.apply(endpoint, this::hasAlternative);
    endpoints.forEach(endpoint -> open.put(endpoint, this.factory.apply(endpoint)));
    this.seeds = List.copyOf(open.values());
    this.members = seeds;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    return choose(null).call(context, request, reply);
  }

  /** Returns the best node for a call, which is {@code avoid} only if there is no other. */
  @SuppressWarnings("ReferenceEquality") // Until members are known, both are the same list.
  public Node choose(@Nullable Node avoid) {
    List<Node> current = members;
    Node best = choose(current, avoid);
    if (current != seeds && best.isUnavailable()) {
      Node fallback = choose(seeds, avoid);
      return fallback.isUnavailable() ? best : fallback;
    }
    return best;
  }

  /** Returns the best of {@code nodes}, which must not be empty. */
  public Node choose(List<Node> nodes, @Nullable Node avoid) {
    if (nodes.size() == 1) {
      return nodes.get(0);
    }
    int start = Math.floorMod(rotation.getAndIncrement(), nodes.size());
    Node best = nodes.get(start);
    for (int i = 1; i < nodes.size(); i++) {
      Node other = nodes.get((start + i) % nodes.size());
      if (best == avoid || (other != avoid && isBetter(other, best))) {
        best = other;
      }
    }
    return best;
  }

  /** Returns the preferred nodes followed by all others, with suspect nodes moved to the end. */
  public List<Node> ranked(List<Node> preferred) {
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

  /** Returns the outages of the nodes if all are lost, and otherwise an empty list. */
  public List<Outage> outages() {
    if (members.get(0).outage() == null) {
      return List.of();
    }
    List<Outage> outages = new ArrayList<>();
    for (Node node : candidates()) {
      Outage outage = node.outage();
      if (outage == null) {
        return List.of();
      }
      outages.add(outage);
    }
    return outages;
  }

  /** Returns a failure if every circuit breaker stays open beyond a deadline, otherwise null. */
  public @Nullable KvException refusalUntil(long deadlineNanos) {
    NodeBreaker first = members.get(0).breaker();
    return first.isRejectingAt(deadlineNanos)
            && candidates().stream().allMatch(node -> node.breaker().isRejectingAt(deadlineNanos))
        ? first.refusal()
        : null;
  }

  /** Counts a call that has failed at once as an attempt on the node whose turn it was. */
  public void recordRefusal() {
    choose(members, null).breaker().recordRefusal();
  }

  private List<Node> candidates() {
    List<Node> all = new ArrayList<>(members);
    all.addAll(seeds);
    return all;
  }

  public boolean isClosed() {
    return closed;
  }

  private boolean hasAlternative() {
    return members.stream().anyMatch(Node::isAlternative)
        || seeds.stream().anyMatch(Node::isAlternative);
  }

  private static boolean isBetter(Node one, Node other) {
    int difference = one.rank() - other.rank();
    return difference < 0 || (difference == 0 && one.load() < other.load());
  }

  /** Returns the node at an endpoint, creating it if necessary. */
  public Node at(Endpoint endpoint) {
    Node node;
    boolean alreadyClosed;
    synchronized (this) {
      node = open.computeIfAbsent(endpoint, factory);
      alreadyClosed = closed;
    }
    if (alreadyClosed) {
      node.close();
    }
    return node;
  }

  /** Replaces the members. Former members, except seeds, close once their calls complete. */
  public void update(Collection<Node> cluster) {
    List<Node> now = List.copyOf(new LinkedHashSet<>(cluster));
    List<Node> removed;
    synchronized (this) {
      removed =
          open.values().stream()
              .filter(node -> !now.contains(node) && !seeds.contains(node))
              .toList();
      open.values().removeAll(removed);
      members = now.isEmpty() ? seeds : now;
    }
    removed.forEach(Node::retire);
  }

  public List<NodeStatus> status() {
    return all().stream().map(Node::status).toList();
  }

  private synchronized List<Node> all() {
    return List.copyOf(open.values());
  }

  public void close() {
    synchronized (this) {
      closed = true;
    }
    all().forEach(Node::close);
  }
}
