package dev.quoin.kv.client;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Relay;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends each call to the node that can answer it by itself: writes and linearizable reads to the
 * leader of their group, other reads to any of its replicas. What is for several groups, and all
 * calls as long as no map is known, go to any node that is well, which does the rest. Where a node
 * is its own store there is no map, and this is no more than {@link Nodes}.
 *
 * <p>A node that was asked by a map and is not the one to ask says so, and whom to ask instead: the
 * call goes there at once. Calls wait while nobody is known to lead.
 */
final class Router implements Interceptor {
  /** How often a call follows what nodes say of each other before it waits for a new map. */
  private static final int MAX_MOVES = 3;

  private final Nodes nodes;
  private final ReadTokens tokens;
  private final ShardMaps maps;

  /**
   * Makes a router that knows no map.
   *
   * @param wire the name of the wire by which the client reaches nodes
   */
  Router(Nodes nodes, String wire, ReadTokens tokens, Platform platform) {
    this.nodes = nodes;
    this.tokens = tokens;
    this.maps = new ShardMaps(nodes, wire, platform, this);
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    if (maps.isAlone()) {
      return nodes.call(context, request, reply);
    }
    Group group = groupOf(request);
    return group == null
        ? callAny(nodes.choose(null), context, request, reply)
        : new Routed(group, context, request, reply).begun(choose(group, request, null));
  }

  /**
   * Begins a call at a node that {@link #choose} returned, in order to ask another one later.
   *
   * @param node the node, or null if its group's leader is to be found first
   */
  Pending callAt(@Nullable Node node, RequestContext context, Request request, Reply reply) {
    Group group = groupOf(request);
    if (group != null) {
      return new Routed(group, context, request, reply).begun(node);
    }
    return callAny(node == null ? nodes.choose(null) : node, context, request, reply);
  }

  /**
   * Chooses the node at which a call begins.
   *
   * @param avoid the node to be chosen only if there is no other, or null
   * @return the node, or null if it is the leader of a group and none is known
   */
  @Nullable Node choose(Request request, @Nullable Node avoid) {
    Group group = groupOf(request);
    return group == null ? nodes.choose(avoid) : choose(group, request, avoid);
  }

  ShardMaps maps() {
    return maps;
  }

  /** Returns all nodes in the order in which a call to an eventual shard should try them. */
  List<Node> replicasFirst(Request request) {
    Group group = groupOf(request);
    if (group == null) {
      return nodes.ranked(List.of());
    }
    List<Node> preferred = new ArrayList<>(group.replicas());
    Node coordinator = group.lastLeader();
    if (coordinator != null && preferred.remove(coordinator)) {
      preferred.add(0, coordinator);
    }
    return nodes.ranked(preferred);
  }

  /** Returns the node that a write is for, as far as is known, or this if it is for no one node. */
  Object ownerOf(Request request) {
    Group group = groupOf(request);
    Node leader = group == null ? null : group.lastLeader();
    return leader == null ? this : leader;
  }

  private @Nullable Group groupOf(Request request) {
    RoutingTable table = maps.table();
    return table == null ? null : table.groupOf(request);
  }

  private @Nullable Node choose(Group group, Request request, @Nullable Node avoid) {
    if (avoid == null && !isForAnyReplica(request)) {
      Node leader = group.leader();
      return leader != null || !group.isGivenUp() ? leader : nodes.choose(null);
    }
    List<Node> replicas = group.replicas();
    Node replica = replicas.isEmpty() ? null : nodes.choose(replicas, avoid);
    return replica == null || replica.isAway() ? nodes.choose(avoid) : replica;
  }

  private static boolean isForAnyReplica(Request request) {
    Consistency asked = request.consistency();
    return asked != null && asked != Consistency.LINEARIZABLE;
  }

  /** Has a node see to all of it. */
  private Pending callAny(Node node, RequestContext context, Request request, Reply reply) {
    String keyspace = request.keyspace();
    if (keyspace == null || maps.isAlone()) {
      return node.call(context, request, reply);
    }
    RoutingTable table = maps.table();
    if (table == null) {
      maps.refresh(null);
    }
    boolean isNews = table != null && !table.has(keyspace);
    return node.call(
        context.withRoute(0, tokens.of(request)), request, isNews ? new News(reply) : reply);
  }

  /** The reply to a call in a keyspace that the map does not have: if there is one, it is old. */
  private final class News implements Reply {
    private final Reply reply;

    News(Reply reply) {
      this.reply = reply;
    }

    @Override
    public void answered(Response response) {
      maps.refresh(null);
      reply.answered(response);
    }

    @Override
    public void failed(KvException failure) {
      reply.failed(failure);
    }
  }

  /** A call to one group, which goes from node to node until one answers it. */
  private final class Routed extends Relay implements Reply {
    private final Group group;
    private final RequestContext context;
    private final Request request;
    private final Reply reply;

    // Written before a node is called, and read when it has answered.
    private @Nullable Node asked;
    private int moves;

    Routed(Group group, RequestContext context, Request request, Reply reply) {
      this.group = group;
      this.context = context;
      this.request = request;
      this.reply = reply;
    }

    Routed begun(@Nullable Node node) {
      if (node == null) {
        await();
      } else {
        ask(node);
      }
      return this;
    }

    private void ask(Node node) {
      asked = node;
      int turn = begin();
      follow(
          turn,
          node.call(
              context.withRoute(epochFor(node), tokens.of(request, group.number)), request, this));
    }

    /** Whoever is asked although he is not the one is not told of a map, and sends it on. */
    private long epochFor(Node node) {
      RoutingTable table = maps.table();
      boolean isRight =
          isForAnyReplica(request) ? group.replicas().contains(node) : group.leader() == node;
      return table != null && isRight ? table.epoch() : 0;
    }

    /** Waits until there is a leader, and begins anew. */
    private void await() {
      int turn = begin();
      follow(turn, group.waiting.add(context, request, reply));
      maps.refresh(null);
    }

    @Override
    public void answered(Response response) {
      if (response instanceof Response.Moved moved) {
        move(moved);
        return;
      }
      if (response instanceof Response.Written written) {
        tokens.saw(group.number, written.version().index());
      }
      reply.answered(response);
    }

    private void move(Response.Moved moved) {
      RoutingTable table = maps.table();
      Node teller = asked;
      if (table == null || teller == null) {
        throw new IllegalStateException("moved without having been asked by a map");
      }
      Node leader = moved.leader() == null ? null : table.node(moved.leader());
      Group its = table.groups().get(moved.group());
      if (its != null && leader != null && leader != teller) {
        its.ledBy(leader);
      } else if (its != null) {
        its.doubt(teller);
      }
      if (moved.epoch() > table.epoch()) {
        maps.refresh(teller);
      }
      Node next = its == group ? group.leader() : null;
      if (next != null && next != teller && moves++ < MAX_MOVES) {
        ask(next);
      } else {
        await();
      }
    }

    /** Whoever tries again after this looks for a leader first, which may be the same. */
    @Override
    public void failed(KvException failure) {
      Node silent = asked;
      boolean gaveNoAnswer =
          failure.code() == ErrorCode.UNAVAILABLE || failure.code() == ErrorCode.DEADLINE_EXCEEDED;
      if (gaveNoAnswer && silent != null) {
        group.doubt(silent);
        group.waiting.met(failure);
      }
      reply.failed(failure);
    }
  }
}
