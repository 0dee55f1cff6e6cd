package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.config.ClusterConfig;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** Refuses a configuration that gives the data away without a login, unless it says so. */
final class OpenPorts {
  private OpenPorts() {}

  /** Throws INVALID_ARGUMENT if a port needs a decision. May block to resolve host names. */
  static void check(NodeConfig config) {
    if (config.security().enabled()) {
      checkPeers(config);
    } else if (!config.isSet("quoin.security.enabled")) {
      checkUndecided(config);
    }
  }

  /** A loopback address is no exception, because the logins also keep out the machine's users. */
  private static void checkPeers(NodeConfig config) {
    ClusterConfig cluster = config.cluster();
    if (cluster != null && acceptsAnyPeer(cluster)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "clients must log in, but any program that reaches the peer port %s could join as a node and read all data; set quoin.cluster.peer.tls on all nodes, or set quoin.cluster.peer.trusted-network to true if only the nodes can reach that port, as in a service mesh"
              .formatted(cluster.listen()));
    }
  }

  private static void checkUndecided(NodeConfig config) {
    List<String> open = new ArrayList<>();
    for (ListenerConfig listener : config.listeners()) {
      TlsFiles tls = listener.tls();
      Endpoint endpoint = listener.options().endpoint();
      if ((tls == null || tls.authority() == null) && !isLoopback(endpoint)) {
        open.add(endpoint + " (" + listener.name() + ")");
      }
    }
    ClusterConfig cluster = config.cluster();
    if (cluster != null && acceptsAnyPeer(cluster) && !isLoopback(cluster.listen())) {
      open.add(cluster.listen() + " (the peer port)");
    }
    if (!open.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "other machines could read and change all data without a login at %s; set quoin.security.enabled to true to require a login, or to false to serve everyone who can connect; see docs/guides/security.md"
              .formatted(String.join(", ", open)));
    }
  }

  private static boolean acceptsAnyPeer(ClusterConfig cluster) {
    return cluster.tls() == null && !cluster.isNetworkTrusted();
  }

  /** Returns false for a host name that does not resolve. */
  static boolean isLoopback(Endpoint endpoint) {
    InetAddress address = new InetSocketAddress(endpoint.host(), endpoint.port()).getAddress();
    return address != null && address.isLoopbackAddress();
  }
}
