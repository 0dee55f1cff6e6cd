package dev.quoin.kv.server;

import dev.quoin.kv.server.config.ClusterConfig;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.transport.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** Says which ports of a node other machines reach without TLS. */
final class Exposure {
  private static final System.Logger LOG = System.getLogger(Exposure.class.getName());

  private Exposure() {}

  static void warn(NodeConfig config) {
    List<String> open = open(config);
    if (!open.isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} listens to other machines without TLS at {1}: {2}; see docs/security.md",
          config.name(),
          String.join(", ", open),
          config.security().enabled()
              ? "passwords and data can be read on their way"
              : "whoever reaches it reads and changes all data");
    }
    if (hasUsersButOpenPeers(config)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} authenticates users but not other nodes: any program that reaches its peer port can"
              + " read and change all data. Set quoin.cluster.peer.tls; see docs/security.md",
          config.name());
    }
    if (!config.security().enabled() && !config.security().isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} asks nobody who he is, and notes nothing: quoin.security has settings, and is not"
              + " enabled; see docs/security.md",
          config.name());
    }
  }

  static boolean hasUsersButOpenPeers(NodeConfig config) {
    ClusterConfig cluster = config.cluster();
    return config.security().enabled() && cluster != null && cluster.tls() == null;
  }

  /** Returns where, with the name of each listener. */
  static List<String> open(NodeConfig config) {
    List<String> open = new ArrayList<>();
    for (ListenerConfig listener : config.listeners()) {
      Endpoint endpoint = listener.options().endpoint();
      if (listener.tls() == null && !isLocal(endpoint)) {
        open.add(endpoint + " (" + listener.name() + ")");
      }
    }
    ClusterConfig cluster = config.cluster();
    if (cluster != null && cluster.tls() == null && !isLocal(cluster.listen())) {
      open.add(cluster.listen() + " (other nodes)");
    }
    return open;
  }

  private static boolean isLocal(Endpoint endpoint) {
    InetAddress address = new InetSocketAddress(endpoint.host(), endpoint.port()).getAddress();
    return address != null && address.isLoopbackAddress();
  }
}
