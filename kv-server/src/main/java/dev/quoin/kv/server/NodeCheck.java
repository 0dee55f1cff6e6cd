package dev.quoin.kv.server;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.node.ClusterNode;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.server.access.AccessControl;
import dev.quoin.kv.server.config.BackupConfig;
import dev.quoin.kv.server.config.ClusterConfig;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.internal.IgnoredFiles;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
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
 * Finds problems that would prevent a node from starting. The check opens no port and writes
 * nothing, so it can run while the node is running.
 */
public final class NodeCheck {
  private final NodeConfig config;
  private final Components parts;
  private final List<KvException> problems = new ArrayList<>();

  private NodeCheck(Components parts) {
    this.config = parts.config();
    this.parts = parts;
  }

  /** Returns the problems found, and logs the warnings that the node would log. Blocks. */
  public static List<KvException> problems(NodeConfig config, NodeParts parts) {
    return problems(Node.builder().settings(NodeSettings.of(config)).parts(parts));
  }

  static List<KvException> problems(NodeBuilder builder) {
    Components parts;
    try {
      parts = builder.resolve();
    } catch (KvException e) {
      return List.of(e);
    }
    return new NodeCheck(parts).run();
  }

  private List<KvException> run() {
    if (parts.served() == null) {
      check(this::checkEngine);
      check(this::checkDirectory);
    }
    config.listeners().forEach(listener -> check(() -> ListenerTransport.of(listener, parts)));
    for (ListenerConfig listener : config.listeners()) {
      TlsFiles tls = listener.tls();
      if (tls != null && problems.isEmpty()) {
        check(() -> Tls.open(tls, parts.platform()).checkValidity());
      }
    }
    check(this::checkEndpoints);
    ClusterConfig cluster = config.cluster();
    if (cluster != null) {
      check(() ->
          ClusterNode.checkConsensus(
              parts.consensus().get(), config.name(), cluster.founders().keySet()));
      check(() -> requireNonNull(parts.log().get()));
      check(() -> requireNonNull(parts.peers().get()));
      check(() -> checkPeers(cluster));
    }
    if (config.security().enabled()) {
      check(() -> AccessControl.checkKeys(config.security(), parts.platform()));
      check(this::checkAdministrator);
    } else if (problems.isEmpty()) {
      check(() -> AnonymousAccess.check(parts));
    }
    check(() -> OpenPorts.check(config));
    BackupConfig backup = config.backup();
    if (backup != null) {
      check(() -> backup.target().apply(parts.platform()).close());
    }
    SecurityWarnings.warn(config);
    return List.copyOf(problems);
  }

  private void check(Runnable step) {
    try {
      step.run();
    } catch (KvException e) {
      problems.add(e);
    }
  }

  private void checkEngine() {
    StorageEngineFactory engine = parts.engine().get();
    engine.checkSettings(config.store().settings());
    KeyspaceLimits.checkEngine(
        engine.name(), engine.holdsLongKeys(), "key-limit", config.store().keyLimitBytes());
  }

  private void checkPeers(ClusterConfig cluster) {
    if (cluster.tls() != null) {
      Tls tls = Tls.open(cluster.tls(), parts.platform());
      tls.checkValidity();
      tls.checkAsPeer(cluster.peer().host());
    }
  }

  /** Checks that a user can log in. An existing store or cluster may already have users. */
  private void checkAdministrator() {
    SecurityConfig security = config.security();
    ClusterConfig cluster = config.cluster();
    boolean joins = cluster != null && !cluster.founders().containsKey(config.name());
    if (security.password().isEmpty() && !security.tokens().hasKeys() && !joins && isNew()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "security is enabled, but a new store has no users who could log in; set"
              + " quoin.security.administrator.password or quoin.security.tokens.keys");
    }
  }

  private boolean isNew() {
    FileStore files = parts.platform().files();
    Path data = config.store().data();
    try {
      return !files.exists(data) || IgnoredFiles.exclude(files.list(data)).isEmpty();
    } catch (IOException e) {
      // checkDirectory reports this.
      return false;
    }
  }

  private void checkDirectory() {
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
          "quoin.store.data: %s %s; it must be a directory that the node can access"
              .formatted(data, e instanceof NotDirectoryException ? "is a file" : "cannot be read"),
          e);
    }
    String engine = config.cluster() == null ? EngineDirectory.engineAt(files, data) : null;
    if (engine != null && !engine.equals(config.store().engine())) {
      throw KvException.notApplied(
          ErrorCode.WRONG_ENGINE,
          "quoin.store.engine is %s, but the data in %s was written by %s"
              .formatted(config.store().engine(), data, engine));
    }
  }

  private void checkEndpoints() {
    Map<Endpoint, String> taken = new LinkedHashMap<>();
    if (config.cluster() != null) {
      taken.put(config.cluster().listen(), "quoin.cluster.peer");
    }
    for (var listener : config.listeners()) {
      Endpoint endpoint = listener.options().endpoint();
      String name = "quoin.listeners." + listener.name();
      taken.forEach((other, owner) -> {
        if (collide(endpoint, other)) {
          throw KvException.notApplied(
              ErrorCode.INVALID_ARGUMENT,
              "%s.endpoint: %s is also used by %s; choose another port"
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
