package dev.quoin.kv.cluster.recovery;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Lineage;
import dev.quoin.kv.cluster.hosting.EventualRing;
import dev.quoin.kv.cluster.hosting.Replication;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.membership.ClusterClock;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.routing.GroupLeaders;
import dev.quoin.kv.cluster.shard.peer.Kind;
import dev.quoin.kv.cluster.shard.peer.PeerCalls;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.RemoteExport;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.core.export.Witness;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The view of a cluster that backups read. Routes each call to a local or remote replica that can
 * serve it. Thread-safe.
 */
public final class ClusterExport implements Export {
  /** In the id of a restored cluster, separates the original store id from a random suffix. */
  static final char RESTORED_SEPARATOR = '.';

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final Cluster cluster;

  private final CatalogView view;
  private final PeerNodes peerNodes;
  private final ClusterClock clock;
  private final Scheduler scheduler;
  private final GroupLeaders leads;
  private final EventualRing ring;
  private final Supplier<@Nullable Replication> replication;
  private final Supplier<@Nullable PeerCalls> peerCalls;

  public ClusterExport(
      Cluster cluster,
      CatalogView view,
      PeerNodes peerNodes,
      ClusterClock clock,
      Scheduler scheduler,
      GroupLeaders leads,
      EventualRing ring,
      Supplier<@Nullable Replication> replication,
      Supplier<@Nullable PeerCalls> peerCalls) {
    this.cluster = cluster;

    this.view = view;
    this.peerNodes = peerNodes;
    this.clock = clock;
    this.scheduler = scheduler;
    this.leads = leads;
    this.ring = ring;
    this.replication = replication;
    this.peerCalls = peerCalls;
  }

  /** Returns the backup layout that corresponds to a catalog state. */
  static Layout layoutOf(CatalogState state, List<Layout.Lifetime> keyspaces, long millis) {
    List<CatalogState.Pool> pools = state.dataPools();
    String id = state.clusterId();
    int end = id.indexOf(RESTORED_SEPARATOR);
    return new Layout(
        end < 0 ? id : id.substring(0, end),
        id,
        pools.get(0).engine(),
        state.nodes().values().stream()
            .filter(node -> node.state() == CatalogState.NodeState.UP)
            .map(CatalogState.Node::name)
            .toList(),
        pools.stream()
            .map(pool -> new Layout.Pool(pool.name(), pool.mode(), pool.groups(), pool.copies()))
            .toList(),
        keyspaces,
        state.lastKeyspace(),
        millis);
  }

  @Override
  public Layout layout() {
    if (!view.state().isBootstrapped()) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE, "the cluster has not finished bootstrapping");
    }
    Failure.await(scheduler, cluster.catchUp(deadline()));
    List<Layout.Lifetime> keyspaces = view.lifetimes();
    return layoutOf(view.state(), keyspaces, view.now());
  }

  @Override
  public Mark seal(long group, long millis) {
    checkServing(group);
    return callAny(
        group,
        Optional.ofNullable(leads.of(group)).stream().toList(),
        node -> node.seal(group, millis));
  }

  @Override
  public boolean contains(long group, Witness seal) {
    CatalogState state = view.state();
    Lineage lineage = state.lineage();
    if (!state.groups().containsKey(group)
        || lineage.isFilling(group)
        || lineage.afterRecoveries(group) != group) {
      return false;
    }
    long end = lineage.isRetired(group) ? lineage.end(group) : seal(group, 0).position();
    if (StoredChange.writeOf(end) < seal.index()) {
      return false;
    } else if (seal.time() == 0) {
      return true;
    }
    // A replica that has restarted may have forgotten the entry, so one that knows it is enough.
    try {
      return callAny(
          group,
          replicas(group),
          node -> {
            if (!node.contains(group, seal)) {
              throw KvException.notApplied(ErrorCode.HISTORY_GONE, "the seal is unknown");
            }
            return true;
          });
    } catch (KvException e) {
      if (e.code() != ErrorCode.HISTORY_GONE) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public Entries scan(
      long group, int keyspace, @Nullable Bytes from, long sinceMillis, long reached) {
    checkServing(group);
    List<String> nodes = replicas(group);
    if (ring.isEventual(group)) {
      List<String> healthy = nodes.stream().filter(ring.healthy(group)::contains).toList();
      if (healthy.isEmpty()) {
        return MergedPages.of(
            callMajority(group, node -> node.scan(group, keyspace, from, 0, reached)),
            keyspace,
            sinceMillis);
      }
      nodes = healthy;
    }
    return callAny(group, nodes, node -> node.scan(group, keyspace, from, sinceMillis, reached));
  }

  /** Calls all reachable replicas, and fails unless a majority responds. */
  private <T> List<T> callMajority(long group, Function<Export, T> call) {
    CatalogState.Group known = view.state().groups().get(group);
    List<T> responses = new ArrayList<>();
    KvException failure =
        KvException.notApplied(
            ErrorCode.UNAVAILABLE, "group " + group + " has no reachable majority");
    for (String node : replicas(group)) {
      try {
        responses.add(callAny(group, List.of(node), call));
      } catch (KvException e) {
        failure = e;
      }
    }
    if (known == null || responses.size() <= known.replicas().size() / 2) {
      throw failure;
    }
    return responses;
  }

  @Override
  public Changes changes(long group, long position, long reached) {
    checkServing(group);
    CatalogState state = view.state();
    Lineage.Place from = state.lineage().locate(group, position);
    long source = from.group();
    if (source == group) {
      return callAny(group, replicas(group), node -> node.changes(group, from.position(), reached));
    }
    if (!state.groups().containsKey(source)) {
      throw KvException.notApplied(
          ErrorCode.HISTORY_GONE,
          "group %s was split, and its changes are no longer retained".formatted(source));
    }
    Changes inherited =
        callAny(
            source,
            replicas(source),
            node -> node.changes(source, from.position(), state.lineage().end(source)));
    return new Changes(share(inherited.rows(), source, group, state), inherited.position(), true);
  }

  /** Returns the rows of an ancestor that now belong to a group. */
  private List<Row> share(List<Row> rows, long ancestor, long group, CatalogState state) {
    Map<Integer, RouteRule> rules = new HashMap<>();
    view.lifetimes()
        .forEach(keyspace -> rules.put(keyspace.route().number(), keyspace.route().rule()));
    List<Long> shards =
        Objects.requireNonNull(
                state.pools().get(Objects.requireNonNull(state.groups().get(group)).pool()))
            .groups();
    // The rule of a keyspace that was dropped before this node started is unknown. Its rows go to
    // the first descendant, which a backup reads first.
    long first =
        shards.stream()
            .filter(each -> state.lineage().descendsFrom(each, ancestor))
            .findFirst()
            .orElse(group);
    return rows.stream()
        .filter(row -> {
          RouteRule rule = rules.get(row.keyspace());
          return group
              == (rule == null
                  ? first
                  : shards.get(KeyHash.shard(rule.hash(row.keyspace(), row.key()), shards.size())));
        })
        .map(row -> new Row(group, row.keyspace(), row.key(), row.millis(), row.stored()))
        .toList();
  }

  /**
   * Throws NOT_FOUND for a group that was replaced, so that the caller fetches the layout again.
   */
  private void checkServing(long group) {
    CatalogState state = view.state();
    if (state.lineage().isRetired(group) || state.lineage().afterRecoveries(group) != group) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "group " + group + " was replaced by a split or a recovery; start the backup again");
    } else if (state.lineage().isFilling(group)) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE, "this node has not learned yet that group " + group + " serves");
    }
  }

  /**
   * Returns the reachable nodes that hold a group. The local node comes first or, for an eventual
   * shard, the coordinator, which has the most writes.
   */
  private List<String> replicas(long group) {
    CatalogState.Group known = view.state().groups().get(group);
    String first = ring.isEventual(group) ? leads.of(group) : cluster.node();
    return Optional.ofNullable(known).stream()
        .flatMap(found -> found.replicas().stream())
        .map(id -> new NodeId(id).name())
        .filter(node ->
            node.equals(cluster.node())
                || peerNodes.live().containsKey(node)
                || peerNodes.via(node) != null)
        .sorted(Comparator.comparing(node -> !node.equals(first)))
        .toList();
  }

  private <T> T callAny(long group, List<String> nodes, Function<Export, T> call) {
    KvException failure = null;
    for (String node : nodes) {
      try {
        return call.apply(exportOf(node));
      } catch (KvException e) {
        // Prefer a retryable error, because that replica may be able to serve the call later.
        if (failure == null || !failure.code().isRetryable()) {
          failure =
              KvException.notApplied(
                  e.code() == ErrorCode.CLOSED ? ErrorCode.UNAVAILABLE : e.code(),
                  "group %s on node %s: %s".formatted(group, node, e.getMessage()),
                  e);
        }
      }
    }
    throw failure != null
        ? failure
        : KvException.notApplied(
            ErrorCode.UNAVAILABLE, "group " + group + " has no reachable leader");
  }

  private Export exportOf(String node) {
    PeerCalls calls = peerCalls.get();
    return calls == null || node.equals(cluster.node())
        ? new ReplicaExport(replication, clock, scheduler)
        : new RemoteExport(
            call -> Failure.await(scheduler, calls.call(node, Kind.EXPORT, call, deadline())));
  }

  private long deadline() {
    return clock.nanos() + TIMEOUT.toNanos();
  }
}
