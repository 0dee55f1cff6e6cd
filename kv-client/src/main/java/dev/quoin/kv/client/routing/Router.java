package dev.quoin.kv.client.routing;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.FailFast;
import dev.quoin.kv.client.call.ForwardingReply;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Outage;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.client.pool.Node;
import dev.quoin.kv.client.pool.Nodes;
import dev.quoin.kv.client.session.ReadTokens;
import dev.quoin.kv.internal.wire.SnapshotToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends each call to a node that can serve it without forwarding. Writes and linearizable reads go
 * to the leader of their group, and other reads go to any replica. Calls that span groups, and all
 * calls until a shard map is known, go to any healthy node, which forwards them. For a standalone
 * node, the router just delegates to {@link Nodes}.
 *
 * <p>If the map is stale, the node responds with {@code Moved} and the router follows the redirect
 * immediately. Calls wait while their group has no known leader.
 *
 * <p>After three redirects, a call waits for a new map. While calls wait, {@link ShardMaps} polls
 * every 20 to 100 ms, and after 500 ms the calls go through other nodes, which may reach the
 * leader. A standalone node is asked for a map every 10 seconds, in case it has become a cluster.
 */
public final class Router implements Interceptor, FailFast.Targets {
  /** The number of redirects that a call follows before it waits for a new shard map. */
  private static final int MAX_REDIRECTS = 3;

  private final Nodes nodes;
  private final ReadTokens tokens;
  private final ShardMaps maps;

  /** Creates a router that uses each node's endpoint for the transport with the given name. */
  public Router(Nodes nodes, String transportName, ReadTokens tokens, Platform platform) {
    this.nodes = nodes;
    this.tokens = tokens;
    this.maps = new ShardMaps(nodes, transportName, platform, this);
    tokens.onOtherHistory(() -> maps.refresh(null));
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    if (maps.isStandalone()) {
      return nodes.call(context, request, reply);
    }
    if (request instanceof Request.OpenSnapshot open) {
      return openSnapshot(context, open, reply);
    }
    RoutingTable table = maps.table();
    ReplicaGroup group = table == null ? null : table.groupOf(request);
    return table == null || group == null
        ? callAny(anyNode(request), context, request, reply)
        : new Routed(table, group, context, request, reply).start(choose(group, request, null));
  }

  /**
   * Any node can open a snapshot. One of a single shard goes to the leader if that is known, where
   * it shares the quorum rounds of other reads.
   */
  private Pending openSnapshot(RequestContext plain, Request.OpenSnapshot open, Reply reply) {
    RoutingTable table = tableForSending();
    RequestContext context = forwarded(plain, open, table);
    ReplicaGroup group = table == null ? null : table.groupOfAllParts(open);
    Node leader = group == null ? null : group.leader();
    if (group == null || leader == null || leader.isUnavailable()) {
      return nodes.choose(null).call(context, open, reply);
    }
    return leader.call(
        context,
        open,
        new ForwardingReply(reply) {
          @Override
          public void failed(KvException failure) {
            if (isUnanswered(failure)) {
              group.doubtLeader(leader);
            }
            super.failed(failure);
          }
        });
  }

  private static boolean isUnanswered(KvException failure) {
    return failure.code() == ErrorCode.UNAVAILABLE || failure.code() == ErrorCode.DEADLINE_EXCEEDED;
  }

  /**
   * Prefers the node that has taken a snapshot, because the others would forward its pages. During
   * an upgrade, it also accepts either all renewals or none.
   */
  private Node anyNode(Request request) {
    RoutingTable table = maps.table();
    Node holder = null;
    if (table != null && request instanceof Request.ReadSnapshot read) {
      holder = table.node(SnapshotToken.decode(read.snapshot()).node());
    } else if (table != null && request instanceof Request.CloseSnapshot close) {
      holder = table.node(SnapshotToken.of(close).node());
    }
    return holder == null || holder.isUnavailable() ? nodes.choose(null) : holder;
  }

  /**
   * Starts a call on a node returned by {@link #choose}, so that the caller knows which node to
   * avoid for a second request.
   *
   * @param node the node, or null to wait for the group's leader
   */
  public Pending callAt(@Nullable Node node, RequestContext context, Request request, Reply reply) {
    RoutingTable table = maps.table();
    ReplicaGroup group = table == null ? null : table.groupOf(request);
    if (table != null && group != null) {
      return new Routed(table, group, context, request, reply).start(node);
    }
    return callAny(node == null ? nodes.choose(null) : node, context, request, reply);
  }

  /**
   * Chooses the node that a call is sent to first.
   *
   * @param avoid a node to choose only if there is no other, or null
   * @return the node, or null if the call needs a leader and none is known
   */
  public @Nullable Node choose(Request request, @Nullable Node avoid) {
    ReplicaGroup group = groupOf(request);
    return group == null ? nodes.choose(avoid) : choose(group, request, avoid);
  }

  @Override
  public List<Outage> outagesOf(Request request) {
    List<Outage> ofNodes = nodes.outages();
    RoutingTable table = maps.table();
    return !ofNodes.isEmpty() || table == null || isForAnyReplica(request)
        ? ofNodes
        : table.outagesOf(request);
  }

  @Override
  public @Nullable KvException refusalUntil(long deadlineNanos) {
    return nodes.refusalUntil(deadlineNanos);
  }

  @Override
  public void recordRefusal() {
    nodes.recordRefusal();
  }

  @Override
  public void probe() {
    if (maps.table() != null) {
      maps.refresh(null);
    }
  }

  public ShardMaps maps() {
    return maps;
  }

  /** Returns all nodes in the order in which a call to an eventual shard should try them. */
  public List<Node> replicasFirst(Request request) {
    ReplicaGroup group = groupOf(request);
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

  /**
   * Returns a write's session key: its group's last known leader, or else this router. A group that
   * stays without a leader is its own key, because a stuck write eventually blocks its session.
   */
  public Object sessionKey(Request request) {
    ReplicaGroup group = groupOf(request);
    if (group != null && isLeaderless(group)) {
      return group;
    }
    Node leader = group == null ? null : group.lastLeader();
    return leader == null ? this : leader;
  }

  /**
   * Returns an object that stands for the Raft group of a request, or null if there is none or the
   * request would have to wait for its leader.
   */
  public @Nullable Object servingRaftGroup(Request request) {
    RoutingTable table = maps.table();
    ReplicaGroup group =
        table == null || table.isEventual(String.valueOf(request.keyspace()))
            ? null
            : table.groupOf(request);
    return group != null && (isForAnyReplica(request) || group.leader() != null) ? group : null;
  }

  /** Returns whether a request needs the leader of a group that stays without one. */
  public boolean lacksLeader(Request request) {
    ReplicaGroup group = groupOf(request);
    return group != null && !isForAnyReplica(request) && isLeaderless(group);
  }

  private static boolean isLeaderless(ReplicaGroup group) {
    return group.leader() == null && group.isLeaderOverdue();
  }

  private @Nullable ReplicaGroup groupOf(Request request) {
    RoutingTable table = maps.table();
    return table == null ? null : table.groupOf(request);
  }

  private @Nullable Node choose(ReplicaGroup group, Request request, @Nullable Node avoid) {
    if (avoid == null && !isForAnyReplica(request)) {
      Node leader = group.leader();
      return leader != null || !group.isLeaderOverdue() ? leader : nodes.choose(null);
    }
    List<Node> replicas = group.replicas();
    Node replica = replicas.isEmpty() ? null : nodes.choose(replicas, avoid);
    return replica == null || replica.isUnavailable() ? nodes.choose(avoid) : replica;
  }

  private static boolean isForAnyReplica(Request request) {
    Consistency level = request.consistency();
    return level != null && level != Consistency.LINEARIZABLE;
  }

  /** Sends a call to a node that forwards it to the right groups. */
  private Pending callAny(Node node, RequestContext context, Request request, Reply reply) {
    String keyspace = request.keyspace();
    if (keyspace == null || maps.isStandalone()) {
      return node.call(context, request, reply);
    }
    RoutingTable table = tableForSending();
    if (table == null) {
      maps.refresh(null);
    }
    boolean isUnknownKeyspace = table != null && !table.has(keyspace);
    return node.call(
        forwarded(context, request, table),
        request,
        isUnknownKeyspace
            ? reply.onResponse(response -> refreshAndAnswer(response, reply))
            : reply);
  }

  /** Returns the latest table, after moving the read tokens to its cluster. */
  private @Nullable RoutingTable tableForSending() {
    RoutingTable table = maps.table();
    if (table != null) {
      tokens.follow(table.history());
    }
    return table;
  }

  /** Returns the context of a call that its node forwards instead of redirecting it. */
  private RequestContext forwarded(
      RequestContext context, Request request, @Nullable RoutingTable table) {
    Collection<Long> groups =
        table != null && request.consistency() == Consistency.SEQUENTIAL
            ? table.groupsOf(request.keyspace())
            : List.of();
    return context.withRoute(0, tokens.of(request, groups));
  }

  /** Refreshes the map, which must be stale, if a call to a keyspace missing from it succeeds. */
  private void refreshAndAnswer(Response response, Reply reply) {
    maps.refresh(null);
    reply.answered(response);
  }

  /** A call to one group, which follows redirects until a node serves it. */
  private final class Routed extends StagedCall implements Reply {
    private final RoutingTable routedBy;
    private final ReplicaGroup group;
    private final RequestContext context;
    private final Request request;
    private final Reply reply;

    // Written before the call is sent and read after the node responds, so no lock is needed.
    private @Nullable Node target;

    private int redirects;
    private boolean isForwarded;
    private long history;

    Routed(
        RoutingTable routedBy,
        ReplicaGroup group,
        RequestContext context,
        Request request,
        Reply reply) {
      this.routedBy = routedBy;
      this.group = group;
      this.context = context;
      this.request = request;

      this.reply = reply;
    }

    Routed start(@Nullable Node node) {
      if (node == null) {
        awaitLeader();
      } else {
        send(node);
      }
      return this;
    }

    private void send(Node node) {
      target = node;
      int stage = nextStage();
      RoutingTable table = tableForSending();
      history = table == null ? ReadToken.NO_HISTORY : table.history();
      // A node that is not the right target gets epoch 0, and forwards the call instead of
      // redirecting it. It may know of a split, so only its response identifies the group that
      // served the call.
      isForwarded = table == null || !isTarget(node, table);
      if (isForwarded && !isForAnyReplica(request) && group.leader() == null) {
        // A forwarded call succeeds without naming the leader, so only a new map can.
        maps.refreshIfOld();
      }
      RequestContext routed =
          table == null || isForwarded
              ? forwarded(context, request, table)
              : context.withRoute(
                  table.epoch(),
                  tokens.of(context, request, group.number, table.groups().keySet()));
      attach(stage, node.call(routed, request, this));
    }

    /**
     * Returns whether a node can serve the call itself, according to the latest map. In that map, a
     * split or a new keyspace of the same name may have given the call to another group.
     */
    private boolean isTarget(Node node, RoutingTable table) {
      return (table == routedBy || table.groupOf(request) == group)
          && (isForAnyReplica(request) ? group.replicas().contains(node) : group.leader() == node);
    }

    /** Queues the call until the group has a leader, and then routes it again. */
    private void awaitLeader() {
      int stage = nextStage();
      attach(stage, group.waiting.add(context, request, reply));
      maps.refresh(null);
    }

    @Override
    public void answered(Response response) {
      if (response instanceof Response.Moved moved) {
        redirect(moved);
        return;
      }
      // A leader that has been deposed still answers a validated read.
      if (request.isWrite()
          || (request.key() != null && !isForAnyReplica(request) && !context.isValidated())) {
        group.reportLeader(true);
      }
      if (!isForwarded && response instanceof Response.Written written) {
        tokens.advance(history, group.number, written.version().index());
      }
      reply.answered(response);
    }

    private void redirect(Response.Moved moved) {
      RoutingTable table = maps.table();
      Node source = target;
      if (table == null || source == null) {
        throw new IllegalStateException(
            "received a redirect for a call that was not routed by a shard map");
      }
      Node leader = moved.leader() == null ? null : table.node(moved.leader());
      ReplicaGroup movedGroup = table.groups().get(moved.group());
      if (movedGroup != null && leader != null && leader != source) {
        movedGroup.setLeader(leader);
      } else if (movedGroup != null) {
        movedGroup.doubtLeader(source);
      }
      if (moved.epoch() > table.epoch()) {
        maps.refresh(source);
      }
      Node next = movedGroup == group ? group.leader() : null;
      if (next != null && next != source && redirects++ < MAX_REDIRECTS) {
        send(next);
      } else {
        awaitLeader();
      }
    }

    /** Marks an unresponsive leader as in doubt, so that a retry looks up the leader first. */
    @Override
    public void failed(KvException failure) {
      Node failedNode = target;
      if (isUnanswered(failure) && failedNode != null) {
        group.doubtLeader(failedNode);
        group.waiting.recordFailure(failure);
      }
      reply.failed(failure);
    }
  }
}
