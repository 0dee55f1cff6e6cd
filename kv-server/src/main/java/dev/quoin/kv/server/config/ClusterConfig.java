package dev.quoin.kv.server.config;

import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node's cluster configuration ({@code quoin.cluster}). Immutable.
 *
 * @param founders the peer endpoints of the cluster's initial nodes, by name; any other node
 *     contacts them to join
 * @param host the host to advertise for listeners that are bound to a wildcard address
 * @param peerTransport the name of the transport between nodes
 * @param listen the endpoint to bind for connections from other nodes
 * @param peer the endpoint that other nodes connect to
 * @param shards the number of shards in the first pool; used only when the cluster is founded
 * @param heartbeat the interval between a leader's heartbeats
 * @param logBytes the approximate maximum size of the log that the node's replicas share
 * @param tls the certificates for TLS between nodes, or null for plaintext
 * @param maxClockSkew how far this node's clock may differ from the majority's before it is ignored
 * @param zone the node's failure domain, or empty
 * @param repairDelay how long a node must be down before its replicas are rebuilt on other nodes;
 *     zero disables that
 * @param isNetworkTrusted whether only the nodes can reach the peer port, so that it needs no TLS
 * @param acceptsPlainLog whether the engine may transform values, although the log does not
 */
public record ClusterConfig(
    Map<String, Endpoint> founders,
    String host,
    String peerTransport,
    Endpoint listen,
    Endpoint peer,
    int shards,
    Duration heartbeat,
    long logBytes,
    @Nullable TlsFiles tls,
    Duration maxClockSkew,
    String zone,
    Duration repairDelay,
    boolean isNetworkTrusted,
    boolean acceptsPlainLog) {
  /** The cluster ID if none is configured. */
  static final String DEFAULT_ID = "quoin";

  private static final int MAX_SHARDS = 4096;
  private static final Set<String> WILDCARD_HOSTS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

  /** Copies the founders into a sorted map. */
  public ClusterConfig {
    founders = Collections.unmodifiableSortedMap(new TreeMap<>(founders));
  }

  /** Returns null for a standalone node. */
  static @Nullable ClusterConfig read(String node, String zone, Settings settings) {
    Map<String, Endpoint> founders = founders(settings.block("founders"));
    Settings peers = settings.block("peer");
    String transport = peers.name("transport");
    Endpoint listen = founders.get(node);
    if (!peers.text("endpoint").isEmpty()) {
      listen = peers.fixedEndpoint("endpoint");
      if (founders.isEmpty()) {
        throw peers.unexpected("endpoint", "no value unless quoin.cluster.founders is set");
      }
    } else if (listen == null && !founders.isEmpty()) {
      throw peers.invalid(
          "no endpoint",
          "a peer endpoint for %s, which is not among the founders %s"
              .formatted(node, String.join(", ", founders.keySet())));
    }
    Settings certificates = peers.block("tls");
    TlsFiles tls = TlsConfig.read(certificates, "ca");
    if (tls != null && tls.authority() == null) {
      throw certificates.unexpected("ca", "the CA certificate file that all nodes trust");
    }
    boolean isTrusted = peers.flag("trusted-network");
    peers.rejectUnknown();
    settings.name("consensus");
    String host = settings.text("host");
    int shards = settings.number("shards", 1, MAX_SHARDS);
    Duration heartbeat =
        settings.duration("heartbeat", Duration.ofMillis(10), Duration.ofSeconds(1));
    long logBytes = settings.size("log-size", 1 << 20, 1L << 50);
    Duration maxClockSkew =
        settings.duration("max-clock-skew", Duration.ofMillis(500), Duration.ofSeconds(5));
    Duration repairDelay =
        settings.text("repair-delay").equals("off")
            ? Duration.ZERO
            : settings.duration("repair-delay", Duration.ofSeconds(5), Duration.ofDays(365));
    boolean acceptsPlainLog = settings.flag("accept-plain-log");
    settings.rejectUnknown();
    if (listen == null || founders.isEmpty()) {
      return null;
    }
    Endpoint peer = founders.getOrDefault(node, listen);
    if (host.isEmpty()) {
      host = peer.host();
    }
    if (WILDCARD_HOSTS.contains(host)) {
      throw settings.invalid(
          "no host", "the host name or address at which other nodes reach " + node);
    }
    return new ClusterConfig(
        founders,
        host,
        transport,
        listen,
        reached(peer, host),
        shards,
        heartbeat,
        logBytes,
        tls,
        maxClockSkew,
        zone,
        repairDelay,
        isTrusted,
        acceptsPlainLog);
  }

  static Map<String, Endpoint> founders(Settings settings) {
    Map<String, Endpoint> founders = new TreeMap<>();
    settings.checkNames();
    for (String name : settings.names()) {
      founders.put(name, settings.fixedEndpoint(name));
    }
    return founders;
  }

  /**
   * Returns the endpoint to advertise for a bound endpoint, replacing a wildcard address with
   * {@link #host}.
   */
  public Endpoint reached(Endpoint endpoint) {
    return reached(endpoint, host);
  }

  private static Endpoint reached(Endpoint endpoint, String host) {
    return WILDCARD_HOSTS.contains(endpoint.host())
        ? new Endpoint(host, endpoint.port())
        : endpoint;
  }
}
