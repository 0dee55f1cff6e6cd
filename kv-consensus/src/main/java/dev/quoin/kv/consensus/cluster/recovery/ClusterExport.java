package dev.quoin.kv.consensus.cluster.recovery;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.Failure;
import dev.quoin.kv.consensus.cluster.hosting.EventualRing;
import dev.quoin.kv.consensus.cluster.hosting.Replication;
import dev.quoin.kv.consensus.cluster.membership.CatalogView;
import dev.quoin.kv.consensus.cluster.membership.ClusterClock;
import dev.quoin.kv.consensus.cluster.membership.PeerNodes;
import dev.quoin.kv.consensus.cluster.routing.GroupLeaders;
import dev.quoin.kv.consensus.peer.Kind;
import dev.quoin.kv.consensus.peer.PeerCalls;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.RemoteExport;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as backups read it: each call goes to a replica that can answer it, here or on another
 * node. Thread-safe.
 */
public final class ClusterExport implements Export {
  /** Stands between the identity of the data and the rest, in the id of a restored cluster. */
  static final char RESTORED = '.';

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final Cluster cluster;

  private final CatalogView view;
  private final PeerNodes neighbours;
  private final ClusterClock clock;
  private final GroupLeaders leads;
  private final EventualRing ring;
  private final Supplier<@Nullable Replication> replication;
  private final Supplier<@Nullable PeerCalls> peerCalls;

  public ClusterExport(
      Cluster cluster,
      CatalogView view,
      PeerNodes neighbours,
      ClusterClock clock,
      GroupLeaders leads,
      EventualRing ring,
      Supplier<@Nullable Replication> replication,
      Supplier<@Nullable PeerCalls> peerCalls) {
    this.cluster = cluster;

    this.view = view;
    this.neighbours = neighbours;
    this.clock = clock;
    this.leads = leads;
    this.ring = ring;
    this.replication = replication;
    this.peerCalls = peerCalls;
  }

  /** Returns the layout of a catalog. */
  static Layout layoutOf(CatalogState state, List<Layout.Lifetime> keyspaces, long millis) {
    List<CatalogState.Pool> pools =
        state.pools().values().stream()
            .filter(pool -> !pool.name().equals(CatalogState.CATALOG_POOL))
            .sorted(Comparator.comparing(pool -> pool.groups().get(0)))
            .toList();
    String id = state.clusterId();
    int end = id.indexOf(RESTORED);
    return new Layout(
        end < 0 ? id : id.substring(0, end),
        id,
        pools.get(0).engine(),
        state.nodes().values().stream()
            .filter(node -> node.state() == CatalogState.NodeState.UP)
            .map(CatalogState.Node::name)
            .toList(),
        pools.stream()
            .map(pool -> new Layout.Pool(pool.name(), pool.mode(), pool.groups()))
            .toList(),
        keyspaces,
        state.lastKeyspace(),
        millis);
  }

  @Override
  public Layout layout() {
    CatalogState known = view.state();
    if (!known.isBootstrapped()) {
      throw KvException.notApplied(ErrorCode.UNAVAILABLE, "the cluster is still being founded");
    }
    // Changes nothing, but is answered only when this node knows all that was decided before it.
    Failure.await(
        cluster.change(new CatalogCommand.RaiseFeatureLevel(known.featureLevel()), deadline()));
    List<Layout.Lifetime> keyspaces = view.lifetimes();
    return layoutOf(view.state(), keyspaces, view.now());
  }

  @Override
  public Mark seal(long group, long millis) {
    return ask(
        group, Stream.ofNullable(leads.of(group)).toList(), node -> node.seal(group, millis));
  }

  @Override
  public Entries scan(
      long group, int keyspace, @Nullable Bytes from, long sinceMillis, long reached) {
    return ask(
        group, replicas(group), node -> node.scan(group, keyspace, from, sinceMillis, reached));
  }

  @Override
  public Changes changes(long group, long position, long reached) {
    return ask(group, replicas(group), node -> node.changes(group, position, reached));
  }

  /** Returns this node first; for an eventual shard its coordinator, which has the most writes. */
  private List<String> replicas(long group) {
    CatalogState.Group known = view.state().groups().get(group);
    String first = ring.isEventual(group) ? leads.of(group) : cluster.node();
    return Stream.ofNullable(known)
        .flatMap(its -> its.replicas().stream())
        .map(id -> new NodeId(id).name())
        .filter(
            node ->
                node.equals(cluster.node())
                    || neighbours.present().containsKey(node)
                    || neighbours.via(node) != null)
        .sorted(Comparator.comparing(node -> !node.equals(first)))
        .toList();
  }

  private <T> T ask(long group, List<String> nodes, Function<Export, T> call) {
    KvException failure = null;
    for (String node : nodes) {
      try {
        return call.apply(at(node));
      } catch (KvException e) {
        // As long as one replica may answer later, the caller is to try again.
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
            ErrorCode.UNAVAILABLE, "group " + group + " has no leader that can be reached");
  }

  private Export at(String node) {
    PeerCalls calls = peerCalls.get();
    return calls == null || node.equals(cluster.node())
        ? new ReplicaExport(replication, clock)
        : new RemoteExport(call -> Failure.await(calls.call(node, Kind.EXPORT, call, deadline())));
  }

  private long deadline() {
    return clock.nanos() + TIMEOUT.toNanos();
  }
}
