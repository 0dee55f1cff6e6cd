package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.access.AccessControl;
import dev.quoin.kv.server.backup.NewDirectory;
import dev.quoin.kv.server.config.BackupConfig;
import dev.quoin.kv.server.config.ClusterConfig;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds what would keep a node from starting, without opening its store or a port. It writes
 * nothing, so it can run beside the node itself.
 */
public final class NodeCheck {
  private final NodeConfig config;
  private final NodeParts parts;
  private final List<KvException> problems = new ArrayList<>();

  private NodeCheck(NodeConfig config, NodeParts parts) {
    this.config = config;
    this.parts = parts;
  }

  /** Returns the problems found, and logs the warnings that the node would log. Blocks. */
  public static List<KvException> problems(NodeConfig config, NodeParts parts) {
    return new NodeCheck(config, parts).run();
  }

  private List<KvException> run() {
    check(() -> parts.engine(config.store().engine()).checkSettings(config.store().settings()));
    check(this::directory);
    config.listeners().forEach(listener -> check(() -> Wire.of(listener, parts)));
    for (ListenerConfig listener : config.listeners()) {
      TlsFiles tls = listener.tls();
      if (tls != null && problems.isEmpty()) {
        check(() -> Tls.open(tls, parts.platform()).checkValidity());
      }
    }
    check(this::endpoints);
    ClusterConfig cluster = config.cluster();
    if (cluster != null) {
      check(parts::log);
      check(() -> peers(cluster));
    }
    if (config.security().enabled()) {
      check(() -> AccessControl.checkKeys(config.security(), parts.platform()));
      check(this::administrator);
    }
    BackupConfig backup = config.backup();
    if (backup != null) {
      check(() -> backup.target().apply(parts.platform()).close());
    }
    Exposure.warn(config);
    return List.copyOf(problems);
  }

  private void check(Runnable step) {
    try {
      step.run();
    } catch (KvException e) {
      problems.add(e);
    }
  }

  private void peers(ClusterConfig cluster) {
    parts.peerTransport(cluster.peerTransport());
    if (cluster.tls() != null) {
      Tls tls = Tls.open(cluster.tls(), parts.platform());
      tls.checkValidity();
      tls.checkAsPeer(cluster.peer().host());
    }
  }

  /** An existing store may have users, and a node that joins a cluster gets them from there. */
  private void administrator() {
    SecurityConfig security = config.security();
    ClusterConfig cluster = config.cluster();
    boolean joins = cluster != null && !cluster.founders().containsKey(config.name());
    if (security.password().isEmpty() && security.tokens().keys() == null && !joins && isNew()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "security is enabled, but a new store has no users and nobody could log in; set quoin.security.administrator.password or quoin.security.tokens.keys");
    }
  }

  private boolean isNew() {
    FileStore files = parts.platform().files();
    Path data = config.store().data();
    try {
      return !files.exists(data) || NewDirectory.content(files, data).isEmpty();
    } catch (IOException e) {
      // Reported by the check of the directory.
      return false;
    }
  }

  private void directory() {
    FileStore files = parts.platform().files();
    Path data = config.store().data();
    if (!files.exists(data)) {
      return;
    }
    try {
      files.list(data);
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "quoin.store.data: %s %s (expected: a directory that the node may use)"
              .formatted(data, e instanceof NotDirectoryException ? "is a file" : "cannot be read"),
          e);
    }
    String engine = config.cluster() == null ? EngineDirectory.engineAt(files, data) : null;
    if (engine != null && !engine.equals(config.store().engine())) {
      throw KvException.notApplied(
          ErrorCode.WRONG_ENGINE,
          "quoin.store.engine: %s (expected: %s, whose data is in %s)"
              .formatted(config.store().engine(), engine, data));
    }
  }

  private void endpoints() {
    Map<Endpoint, String> taken = new LinkedHashMap<>();
    if (config.cluster() != null) {
      taken.put(config.cluster().listen(), "quoin.cluster.peer");
    }
    for (var listener : config.listeners()) {
      Endpoint endpoint = listener.options().endpoint();
      String name = "quoin.listeners." + listener.name();
      taken.forEach(
          (other, owner) -> {
            if (collide(endpoint, other)) {
              throw KvException.notApplied(
                  ErrorCode.INVALID_ARGUMENT,
                  "%s.endpoint: %s, where %s listens too (expected: a port of its own)"
                      .formatted(name, endpoint, owner));
            }
          });
      taken.put(endpoint, name);
    }
  }

  private static boolean collide(Endpoint one, Endpoint other) {
    return one.port() != 0
        && one.port() == other.port()
        && (one.equals(other) || one.host().equals("0.0.0.0") || other.host().equals("0.0.0.0"));
  }
}
