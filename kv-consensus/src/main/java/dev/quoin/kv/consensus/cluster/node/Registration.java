package dev.quoin.kv.consensus.cluster.node;

import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RegisterNode;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.catalog.FeatureLevel;
import dev.quoin.kv.consensus.cluster.Failure;
import dev.quoin.kv.consensus.cluster.membership.NodeAddresses;
import dev.quoin.kv.consensus.cluster.membership.NodeDirectory;
import dev.quoin.kv.consensus.cluster.membership.NodeIdentity;
import dev.quoin.kv.consensus.cluster.routing.CatalogAccess;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what the catalog says of this node true: on which disk it is and where it listens. A node
 * that begins with an empty disk learns by it under which incarnation. {@link #tick} is for one
 * thread at a time.
 */
final class Registration {

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final System.Logger LOG = System.getLogger(Registration.class.getName());

  private final NodeDirectory directory;
  private final Platform platform;
  private final Consumer<Throwable> failed;
  private volatile Map<String, Endpoint> endpoints;
  private volatile boolean inFlight;
  private volatile long pauseUntilNanos;

  /**
   * Makes a registration that says nothing yet.
   *
   * @param reached where other nodes reach this one
   * @param failed is told if the cluster does not have this node: it must stop
   */
  Registration(
      NodeDirectory directory, Endpoint reached, Platform platform, Consumer<Throwable> failed) {
    this.directory = directory;
    this.platform = platform;
    this.failed = failed;
    this.endpoints = Map.of(NodeAddresses.PEER, reached);
    this.pauseUntilNanos = platform.clock().nanos();
  }

  /** Says where clients reach this node, besides where nodes do. */
  void serves(Map<String, Endpoint> clients) {
    Map<String, Endpoint> all = new TreeMap<>(clients);
    all.put(
        NodeAddresses.PEER,
        endpoints.getOrDefault(NodeAddresses.PEER, new Endpoint("localhost", 0)));
    endpoints = all;
  }

  /** Tells the catalog what it does not know, if nothing is on its way to it. */
  void tick(CatalogState state, CatalogAccess catalog) {
    NodeIdentity identity = directory.identity();
    long now = platform.clock().nanos();
    if (inFlight || now - pauseUntilNanos < 0 || isKnown(state, identity)) {
      return;
    }
    inFlight = true;
    RegisterNode register =
        new RegisterNode(
            identity.node(),
            identity.incarnation(),
            identity.disk(),
            FeatureLevel.LATEST,
            endpoints);
    var unused =
        catalog
            .change(register, now + TIMEOUT.toNanos())
            .whenComplete(
                (accepted, failure) ->
                    platform
                        .scheduler()
                        .execute(
                            () -> answered(accepted == null ? 0 : accepted.number(), failure)));
  }

  private boolean isKnown(CatalogState state, NodeIdentity identity) {
    CatalogState.Node known = state.nodes().get(identity.node());
    boolean waits = identity.isMember() && !state.isBootstrapped();
    return waits
        || (known != null
            && identity.incarnation() == known.incarnation()
            && known.featureLevel() == FeatureLevel.LATEST
            && known.endpoints().equals(endpoints));
  }

  private void answered(long incarnation, @Nullable Throwable failure) {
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
        LOG.log(System.Logger.Level.DEBUG, "the catalog is told again who this node is", why);
        pauseUntilNanos = platform.clock().nanos() + TIMEOUT.toNanos() / 10;
      } else {
        failed.accept(why);
        return;
      }
    }
    inFlight = false;
  }
}
