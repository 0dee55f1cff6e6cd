package dev.quoin.kv.cluster.node;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RegisterNode;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Levels;
import dev.quoin.kv.cluster.membership.NodeAddresses;
import dev.quoin.kv.cluster.membership.NodeDirectory;
import dev.quoin.kv.cluster.membership.NodeIdentity;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.routing.CatalogClient;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's disk id, feature level, endpoints and zone up to date in the catalog. A node
 * that starts with an empty disk learns its incarnation from the response. {@link #tick} must not
 * be called concurrently.
 */
final class Registration {

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final System.Logger LOG = System.getLogger(Registration.class.getName());

  private final NodeDirectory directory;
  private final PeerNodes peerNodes;
  private final Platform platform;
  private final String zone;
  private final Consumer<Throwable> failed;
  private final Endpoint reached;

  /** Null until the node's listeners have started. */
  private volatile @Nullable Map<String, Endpoint> clients;

  private volatile boolean inFlight;
  private volatile long pauseUntilNanos;

  /**
   * Creates the registration of advertised peer endpoint {@code reached}; {@link #tick} sends it.
   * {@code failed} receives the error if the catalog rejects this node, which is fatal.
   */
  Registration(
      NodeDirectory directory,
      PeerNodes peerNodes,
      Endpoint reached,
      String zone,
      Platform platform,
      Consumer<Throwable> failed) {
    this.zone = zone;
    this.directory = directory;
    this.peerNodes = peerNodes;
    this.platform = platform;
    this.failed = failed;
    this.reached = reached;
    this.pauseUntilNanos = platform.clock().nanos();
  }

  /** Sets the client endpoints to register alongside the peer endpoint. */
  void serves(Map<String, Endpoint> endpoints) {
    clients = Map.copyOf(endpoints);
  }

  /**
   * A starting node keeps its last client endpoints, or it would be missing from the topology that
   * clients fetch meanwhile.
   */
  private Map<String, Endpoint> endpoints(CatalogState.@Nullable Node known) {
    Map<String, Endpoint> last = known == null ? Map.of() : known.endpoints();
    Map<String, Endpoint> all = new TreeMap<>(Objects.requireNonNullElse(clients, last));
    all.put(NodeAddresses.PEER, reached);
    return all;
  }

  /** Registers this node if its catalog entry is out of date and no request is in flight. */
  void tick(CatalogState state, CatalogClient catalog) {
    NodeIdentity identity = directory.identity();
    long now = platform.clock().nanos();
    if (inFlight
        || now - pauseUntilNanos < 0
        || (!identity.isMember() && !catalogHasMajority(state))
        || (isUpToDate(state, identity) && !lacksZone(state, identity))) {
      return;
    }
    inFlight = true;
    CatalogCommand register =
        isUpToDate(state, identity)
            ? new CatalogCommand.SetZone(identity.node(), zone)
            : new RegisterNode(
                identity.node(),
                identity.incarnation(),
                identity.disk(),
                Feature.LATEST_LEVEL,
                endpoints(state.nodes().get(identity.node())));
    var _ =
        catalog
            .change(register, now + TIMEOUT.toNanos())
            .whenComplete((accepted, failure) ->
                platform
                    .scheduler()
                    .execute(() -> onResponse(accepted == null ? 0 : accepted.number(), failure)));
  }

  /**
   * Returns whether a majority of the catalog's replicas responds. A leader that has just lost its
   * majority still appends entries. A new directory that it registered would later supersede the
   * node's original one, which may be all that can restore the majority.
   */
  private boolean catalogHasMajority(CatalogState state) {
    CatalogState.Group catalog = state.groups().get(CatalogState.CATALOG_GROUP);
    if (catalog == null) {
      return false;
    }
    Set<String> present = peerNodes.presentMembers();
    long count = catalog.replicas().stream().filter(present::contains).count();
    return count > catalog.replicas().size() / 2;
  }

  private boolean lacksZone(CatalogState state, NodeIdentity identity) {
    CatalogState.Node known = state.nodes().get(identity.node());
    return known != null
        && state.featureLevel() >= Levels.ELASTIC_POOLS
        && !known.traits().zone().equals(zone);
  }

  private boolean isUpToDate(CatalogState state, NodeIdentity identity) {
    CatalogState.Node known = state.nodes().get(identity.node());
    boolean awaitsBootstrap = identity.isMember() && !state.isBootstrapped();
    return awaitsBootstrap
        || (known != null
            && identity.incarnation() == known.incarnation()
            && known.featureLevel() == Feature.LATEST_LEVEL
            && known.endpoints().equals(endpoints(known)));
  }

  private void onResponse(long incarnation, @Nullable Throwable failure) {
    if (failure == null) {
      NodeIdentity identity = directory.identity();
      if (!identity.isMember()) {
        try {
          directory.save(identity.incarnation((int) incarnation));
        } catch (KvException e) {
          failed.accept(e);
          return;
        }
      }
    } else {
      KvException why = Failure.of(failure);
      if (why.code().isRetryable()) {
        LOG.log(
            System.Logger.Level.DEBUG,
            "registering this node in the catalog failed and will be retried",
            why);
        pauseUntilNanos = platform.clock().nanos() + TIMEOUT.toNanos() / 10;
      } else {
        failed.accept(why);
        return;
      }
    }
    inFlight = false;
  }
}
