package dev.quoin.kv.server;

import dev.quoin.kv.server.config.ClusterConfig;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;

/** Logs warnings about insecure configurations, such as non-loopback ports without TLS. */
final class SecurityWarnings {
  private static final System.Logger LOG = System.getLogger(SecurityWarnings.class.getName());

  private SecurityWarnings() {}

  static void warn(NodeConfig config) {
    List<String> open = plaintextEndpoints(config);
    if (!open.isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} accepts remote connections without TLS at {1}: {2}; see docs/guides/security.md",
          config.name(),
          String.join(", ", open),
          config.security().enabled()
              ? "passwords and data can be read in transit"
              : "any client that can connect can read and change all data");
    }
    List<String> anonymous = anonymousTlsEndpoints(config);
    if (!anonymous.isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} does not authenticate the remote clients at {1}: despite TLS, any client that can"
              + " connect can read and change all data; see docs/guides/security.md",
          config.name(),
          String.join(", ", anonymous));
    }
    if (config.security().enabled() && isOpenToOthers(config.store().data())) {
      LOG.log(
          System.Logger.Level.WARNING,
          "other users of this machine can read the data and password hashes in {0}; run: chmod o-rwx {0}",
          config.store().data());
    }
    if (hasUsersButOpenPeers(config)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} authenticates users but not other nodes: any program that reaches its peer port can"
              + " read and change all data. Set quoin.cluster.peer.tls; see"
              + " docs/guides/security.md",
          config.name());
    }
    if (!config.security().enabled() && !config.security().isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} neither authenticates clients nor writes an audit log: quoin.security has settings,"
              + " but quoin.security.enabled is false; see docs/guides/security.md",
          config.name());
    }
  }

  static boolean hasUsersButOpenPeers(NodeConfig config) {
    ClusterConfig cluster = config.cluster();
    return config.security().enabled() && cluster != null && cluster.tls() == null;
  }

  /** Returns the non-loopback endpoints that have no TLS, each with the name of its listener. */
  static List<String> plaintextEndpoints(NodeConfig config) {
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

  /** Returns the non-loopback endpoints with TLS that ask for neither a login nor a certificate. */
  static List<String> anonymousTlsEndpoints(NodeConfig config) {
    List<String> open = new ArrayList<>();
    for (ListenerConfig listener : config.listeners()) {
      Endpoint endpoint = listener.options().endpoint();
      TlsFiles tls = listener.tls();
      if (!config.security().enabled()
          && tls != null
          && tls.authority() == null
          && !isLocal(endpoint)) {
        open.add(endpoint + " (" + listener.name() + ")");
      }
    }
    return open;
  }

  /** Returns false if the directory does not exist yet, or has no POSIX permissions. */
  static boolean isOpenToOthers(Path directory) {
    try {
      return Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_EXECUTE);
    } catch (IOException | UnsupportedOperationException unknown) {
      return false;
    }
  }

  private static boolean isLocal(Endpoint endpoint) {
    InetAddress address = new InetSocketAddress(endpoint.host(), endpoint.port()).getAddress();
    return address != null && address.isLoopbackAddress();
  }
}
