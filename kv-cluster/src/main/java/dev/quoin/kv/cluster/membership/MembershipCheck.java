package dev.quoin.kv.cluster.membership;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that a node's directory fits its list of founders and the cluster of its peers. Not
 * thread-safe, except for {@link #isDirectoryInDoubt} and {@link #omission}.
 */
public final class MembershipCheck {
  /** How long the nodes of its own cluster have to respond before an outnumbered node stops. */
  private static final Duration OUTNUMBERED_TIMEOUT = Conflicts.LIFETIME.plusSeconds(1);

  private static final System.Logger LOG = System.getLogger(MembershipCheck.class.getName());

  private final ClusterOptions options;
  private final NodeDirectory directory;
  private final PeerNodes peerNodes;
  private final Clock clock;
  private final long startedNanos;
  private long lastInMajorityNanos;

  /** The listed founders that are not members of the directory's cluster. */
  private volatile Set<String> strangers = Set.of();

  private volatile boolean isDirectoryInDoubt;
  private volatile String omission = "";

  public MembershipCheck(
      ClusterOptions options, NodeDirectory directory, PeerNodes peerNodes, Clock clock) {
    this.options = options;
    this.directory = directory;
    this.peerNodes = peerNodes;
    this.clock = clock;
    this.startedNanos = clock.nanos();
    this.lastInMajorityNanos = startedNanos;
  }

  /**
   * Checks the list of founders before the node contacts any peer. A list may name further nodes
   * and new addresses, because that is how a cluster grows and moves.
   *
   * @param stored the copy of the catalog in the node's directory
   * @throws KvException INVALID_ARGUMENT
   */
  public void checkFounders(CatalogState stored) {
    Map<Endpoint, String> names = new HashMap<>();
    options
        .founders()
        .forEach((name, endpoint) -> {
          String other = isLeaving(stored, name) ? null : names.put(endpoint, name);
          if (other != null) {
            throw invalid(
                "the founders %s and %s have the same address %s; give each node its own"
                    .formatted(other, name, endpoint));
          }
        });
    FoundingRecord founding = directory.identity().founding();
    // The founders of an imported or restored cluster did not come from the list.
    if (founding == null || directory.isImported()) {
      return;
    }
    Set<String> omitted = new TreeSet<>(founding.disks().keySet());
    omitted.removeIf(name -> options.founders().containsKey(name) || isLeaving(stored, name));
    if (!omitted.isEmpty()) {
      // The node can still start, because its catalog has the addresses.
      omission =
          ("directory %s belongs to a cluster that was founded by %s, but the configured founders"
                  + " %s omit %s; list each founder until it has been drained, or correct the"
                  + " directory")
              .formatted(
                  options.directory(),
                  founding.disks().keySet(),
                  options.founders().keySet(),
                  omitted);
      LOG.log(System.Logger.Level.WARNING, omission);
    }
    Set<String> unknown = new TreeSet<>(options.founders().keySet());
    unknown.removeIf(
        name -> founding.disks().containsKey(name) || stored.nodes().containsKey(name));
    if (!unknown.isEmpty()) {
      strangers = unknown;
      isDirectoryInDoubt = true;
      LOG.log(
          System.Logger.Level.WARNING,
          "the configured founders {0} are not members of the cluster of node {1}; a node becomes"
              + " a member only through `kv node add`",
          unknown,
          options.node());
    }
  }

  /** Returns a sentence on the founders that the list omits, or an empty string. */
  public String omission() {
    return omission;
  }

  private static boolean isLeaving(CatalogState state, String name) {
    CatalogState.Node node = state.nodes().get(name);
    return node != null && node.state() != CatalogState.NodeState.UP;
  }

  /**
   * Stops a new node if a founder has another consensus, and any node if most founders do. Call it
   * periodically.
   *
   * @throws KvException INVALID_ARGUMENT
   */
  public void checkConsensus() {
    List<String> others = peerNodes.withOtherConsensus(options.founders().keySet());
    if (!others.isEmpty() && directory.identity().clusterId().isEmpty()) {
      throw invalid(others.get(0));
    } else if (others.size() > options.founders().size() / 2) {
      throw invalid(others.get(0) + ", and start this one with an empty directory");
    }
  }

  /**
   * Compares a node that has a cluster id with its peers. Call it periodically.
   *
   * @throws KvException INVALID_ARGUMENT if the node must stop
   */
  public void checkPeers(CatalogState state) {
    NodeIdentity self = directory.identity();
    Map<String, NodeIdentity> own = new TreeMap<>(Map.of(self.node(), self));
    peerNodes.live().forEach((name, heartbeat) -> own.put(name, heartbeat.identity()));
    own.values().removeIf(node -> !node.clusterId().equals(self.clusterId()));
    boolean isOutnumbered = checkOtherClusters(self, own.size());
    boolean isListening =
        clock.nanos() - startedNanos < Founders.LISTEN_PERIOD.toNanos()
            && !peerNodes.live().keySet().containsAll(strangers);
    isDirectoryInDoubt = isOutnumbered || isListening;
    checkCatalogMajority(state, own);
  }

  /**
   * Returns whether this node may be running on the directory of another cluster than the one that
   * its clients expect. It must then serve none of them, because their writes would be lost.
   */
  public boolean isDirectoryInDoubt() {
    return isDirectoryInDoubt || (!strangers.isEmpty() && isClaimedByStrangers());
  }

  /** A list may name nodes that will join, or those of the cluster that this node is meant for. */
  private boolean isClaimedByStrangers() {
    return peerNodes.foreign().stream()
        .filter(other -> strangers.contains(other.node()))
        .map(NodeIdentity::founding)
        .anyMatch(founding -> founding == null || founding.disks().containsKey(options.node()));
  }

  /**
   * Stops a node whose peers are mostly in another cluster. If it is the only member of its own, it
   * would otherwise accept writes that they never see. Returns whether it is outnumbered now.
   */
  private boolean checkOtherClusters(NodeIdentity self, int ownNodes) {
    Map<String, Set<String>> clusters = new TreeMap<>();
    for (NodeIdentity other : peerNodes.foreign()) {
      FoundingRecord founding = other.founding();
      // Ignore strangers that merely use an address which this node has taken over.
      if (options.founders().containsKey(other.node())
          || (founding != null && founding.disks().containsKey(self.node()))) {
        clusters.computeIfAbsent(other.clusterId(), id -> new TreeSet<>()).add(other.node());
      }
    }
    clusters.values().removeIf(nodes -> nodes.size() <= ownNodes);
    if (clusters.isEmpty()) {
      lastInMajorityNanos = clock.nanos();
    } else if (clock.nanos() - lastInMajorityNanos >= OUTNUMBERED_TIMEOUT.toNanos()) {
      String other = clusters.keySet().iterator().next();
      throw invalid(
          ("directory %s belongs to cluster %s, but the nodes %s belong to cluster %s; start the"
                  + " node with its directory of that cluster, or with an empty one to join it")
              .formatted(options.directory(), self.clusterId(), clusters.get(other), other));
    }
    return !clusters.isEmpty();
  }

  /** Reports a catalog that cannot elect a leader because too many nodes have new directories. */
  private void checkCatalogMajority(CatalogState state, Map<String, NodeIdentity> own) {
    CatalogState.Group catalog = state.groups().get(CatalogState.CATALOG_GROUP);
    if (catalog == null) {
      return;
    }
    Set<String> emptied = new TreeSet<>();
    for (String replica : catalog.replicas()) {
      NodeId id = new NodeId(replica);
      NodeIdentity node = own.get(id.name());
      if (node != null && !node.id().equals(id.node())) {
        emptied.add(id.name());
      }
    }
    // A replacement is already a voter before the catalog lists it.
    if (2 * emptied.size() >= catalog.replicas().size() && state.moves().isEmpty()) {
      peerNodes
          .conflicts()
          .report(
              options.node(),
              ("the cluster of node %s has no majority because %s started with empty directories;"
                      + " start them with their original directories, or run `kv recover`")
                  .formatted(options.node(), emptied));
    }
  }

  private static KvException invalid(String message) {
    return KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message);
  }
}
