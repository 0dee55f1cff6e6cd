package dev.quoin.kv.server.config;

import dev.quoin.kv.consensus.cluster.ClusterOptions;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How a node takes part in a cluster. Immutable.
 *
 * @param founders the nodes that the cluster begins with, by name, and where each listens to the
 *     others; a node that is not among them asks these to be let in
 * @param host the host by which this node is reached where a listener takes any address
 * @param peerTransport the name of the wire between nodes
 * @param listen where this node listens to the others
 * @param peer where the others reach it
 * @param shards how many shards the first pool has, when the cluster is founded
 * @param heartbeat how often a leader says that it is there
 * @param logBytes about how long the log may become that all replicas of the node share
 * @param tls the certificates by which nodes speak TLS to each other, or null for none
 * @param maxClockSkew how far this node's clock may differ from the majority's before it is ignored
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
    Duration maxClockSkew) {
  /** The id of a cluster that was given none. */
  static final String DEFAULT_ID = "quoin";

  private static final int MAX_SHARDS = 4096;
  private static final Set<String> ANY = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

  /** Keeps an ordered copy of the founders. */
  public ClusterConfig {
    founders = Collections.unmodifiableSortedMap(new TreeMap<>(founders));
  }

  /** Creates a configuration with the default bound on clock skew. */
  public ClusterConfig(
      Map<String, Endpoint> founders,
      String host,
      String peerTransport,
      Endpoint listen,
      Endpoint peer,
      int shards,
      Duration heartbeat,
      long logBytes,
      @Nullable TlsFiles tls) {
    this(
        founders,
        host,
        peerTransport,
        listen,
        peer,
        shards,
        heartbeat,
        logBytes,
        tls,
        ClusterOptions.DEFAULT_MAX_CLOCK_SKEW);
  }

  /** Makes one whose nodes speak without TLS. */
  public ClusterConfig(
      Map<String, Endpoint> founders,
      String host,
      String peerTransport,
      Endpoint listen,
      Endpoint peer,
      int shards,
      Duration heartbeat,
      long logBytes) {
    this(founders, host, peerTransport, listen, peer, shards, heartbeat, logBytes, null);
  }

  /** Returns null if the node is a store of its own. */
  static @Nullable ClusterConfig read(String node, Settings settings) {
    Map<String, Endpoint> founders = founders(settings.block("founders"));
    Settings peers = settings.block("peer");
    String transport = peers.name("transport");
    Endpoint listen = founders.get(node);
    if (!peers.text("endpoint").isEmpty()) {
      listen = peers.knownEndpoint("endpoint");
      if (founders.isEmpty()) {
        throw peers.unexpected(
            "endpoint", "it beside quoin.cluster.founders, without which a node is on its own");
      }
    } else if (listen == null && !founders.isEmpty()) {
      throw peers.refusal(
          "no endpoint",
          "where %s listens to the other nodes, as it is none of the founders %s"
              .formatted(node, String.join(", ", founders.keySet())));
    }
    Settings certificates = peers.block("tls");
    TlsFiles tls = TlsConfig.read(certificates, "ca");
    if (tls != null && tls.authority() == null) {
      throw certificates.unexpected("ca", "the file of the authority of all nodes");
    }
    peers.refuseOthers();
    String host = settings.text("host");
    int shards = settings.number("shards", 1, MAX_SHARDS);
    Duration heartbeat =
        settings.duration("heartbeat", Duration.ofMillis(10), Duration.ofSeconds(1));
    long logBytes = settings.size("log-size", 1 << 20, 1L << 50);
    Duration maxClockSkew =
        settings.duration("max-clock-skew", Duration.ofMillis(500), Duration.ofSeconds(5));
    settings.refuseOthers();
    if (listen == null || founders.isEmpty()) {
      return null;
    }
    Endpoint peer = founders.getOrDefault(node, listen);
    if (host.isEmpty()) {
      host = peer.host();
    }
    if (ANY.contains(host)) {
      throw settings.refusal("no host", "the host by which others reach " + node);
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
        maxClockSkew);
  }

  private static Map<String, Endpoint> founders(Settings settings) {
    Map<String, Endpoint> founders = new TreeMap<>();
    settings.checkNames();
    for (String name : settings.names()) {
      founders.put(name, settings.knownEndpoint(name));
    }
    return founders;
  }

  /** Returns where a listener of this node is reached, given where it listens. */
  public Endpoint reached(Endpoint endpoint) {
    return reached(endpoint, host);
  }

  private static Endpoint reached(Endpoint endpoint, String host) {
    return ANY.contains(endpoint.host()) ? new Endpoint(host, endpoint.port()) : endpoint;
  }
}
