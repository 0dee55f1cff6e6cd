package dev.quoin.kv.server;

import dev.quoin.kv.server.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;

/** Logs warnings about insecure configurations, such as remote logins without TLS. */
final class SecurityWarnings {
  private static final System.Logger LOG = System.getLogger(SecurityWarnings.class.getName());

  private SecurityWarnings() {}

  static void warn(NodeConfig config) {
    List<String> plaintext = plaintextLogins(config);
    if (!plaintext.isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} accepts remote connections without TLS at {1}: passwords and data can be read in"
              + " transit; see docs/guides/security.md",
          config.name(),
          String.join(", ", plaintext));
    }
    if (config.security().enabled() && isOpenToOthers(config.store().data())) {
      LOG.log(
          System.Logger.Level.WARNING,
          "other users of this machine may be able to read the data and password hashes in {0}; run: chmod o-rwx {0}",
          config.store().data());
    }
    if (!config.security().enabled() && !config.security().isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} neither authenticates clients nor writes an audit log: quoin.security has settings,"
              + " but quoin.security.enabled is false; see docs/guides/security.md",
          config.name());
    }
  }

  /** Returns the non-loopback listeners at which clients log in without TLS. */
  static List<String> plaintextLogins(NodeConfig config) {
    return config.listeners().stream()
        .filter(listener -> config.security().enabled() && listener.tls() == null)
        .filter(listener -> !OpenPorts.isLoopback(listener.options().endpoint()))
        .map(listener -> listener.options().endpoint() + " (" + listener.name() + ")")
        .toList();
  }

  /** Returns false if the directory does not exist yet, or has no POSIX permissions. */
  static boolean isOpenToOthers(Path directory) {
    try {
      return Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_EXECUTE);
    } catch (IOException | UnsupportedOperationException unknown) {
      return false;
    }
  }
}
