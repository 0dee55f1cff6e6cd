package dev.quoin.kv.server;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.server.config.ClusterConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Units;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.EngineDirectory;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Logs the start of a node, and then the changes of its state. It samples the state that the
 * readiness check and {@code kv status} report, so one line covers all shards, and a node whose
 * state stays the same is silent.
 */
final class NodeLog implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(NodeLog.class.getName());
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** How often a node that stays unready may log another reason. */
  private static final Duration REASON_INTERVAL = Duration.ofSeconds(15);

  /** A standalone node warns below this much free space. A cluster node measures its own. */
  private static final long LOW_DISK_BYTES = 256L << 20;

  private final NodeConfig config;
  private final Platform platform;
  private final boolean hasCrashed;
  private @Nullable BackgroundTask task;

  // Only for the task.
  private boolean hasBeenReady;
  private @Nullable String loggedObstacle = "";
  private long loggedNanos;
  private long unreadyNanos;
  private boolean isDiskLow;

  private NodeLog(NodeConfig config, Platform platform, boolean isStoreOpen) {
    this.config = config;
    this.platform = platform;
    this.hasCrashed = !isStoreOpen && wasLeftOpen(platform.files(), config.store().data());
    this.unreadyNanos = platform.clock().nanos();
    this.loggedNanos = unreadyNanos - REASON_INTERVAL.toNanos();
  }

  /** Logs the start of a node that has not opened its directory yet. */
  static NodeLog begin(NodeConfig config, Platform platform, boolean isStoreOpen) {
    NodeLog log = new NodeLog(config, platform, isStoreOpen);
    log.log(
        Level.INFO,
        "is starting: Quoin %s, Java %s (%s), heap %s MiB, %s CPUs, engine %s, directory %s, %s"
            .formatted(
                NodeFacts.version(),
                Runtime.version(),
                System.getProperty("java.vm.name"),
                HeapShare.WHOLE.heapBytes() >> 20,
                Runtime.getRuntime().availableProcessors(),
                config.store().engine(),
                config.store().data().toAbsolutePath(),
                security(config)));
    return log;
  }

  /** The lock file names its owner until it is released. Reading it could release a POSIX lock. */
  private static boolean wasLeftOpen(FileStore files, Path directory) {
    try {
      return files.size(directory.resolve(EngineDirectory.LOCK)) > 1;
    } catch (IOException e) {
      // The directory is new, or opening it reports the error.
      return false;
    }
  }

  private static String security(NodeConfig config) {
    ClusterConfig cluster = config.cluster();
    return "authentication %s, TLS on %s of %s listeners, %s"
        .formatted(
            config.security().enabled() ? "on" : "off",
            config.listeners().stream().filter(listener -> listener.tls() != null).count(),
            config.listeners().size(),
            cluster == null
                ? "standalone"
                : cluster.tls() == null ? "peer TLS off" : "peer TLS on");
  }

  /** Follows the node, which has opened its directory, until it begins to stop. */
  void watch(Probe probe, @Nullable Cluster cluster) {
    if (hasCrashed) {
      log(Level.WARNING, "was not shut down cleanly; recovering its files took " + sinceUnready());
    }
    ClusterLog clusterLog = cluster == null ? null : new ClusterLog(cluster, platform.clock());
    if (cluster == null) {
      logReadiness(probe.obstacle());
    }
    task =
        new BackgroundTask(
            platform.scheduler(),
            PERIOD,
            () -> sample(probe, clusterLog),
            failure -> LOG.log(Level.DEBUG, "cannot sample the state of the node", failure));
    task.request();
  }

  private void sample(Probe probe, @Nullable ClusterLog clusterLog) throws IOException {
    if (probe.isStopping()) {
      return;
    }
    if (clusterLog == null) {
      logDiskSpace();
    } else {
      clusterLog.sample();
    }
    logReadiness(probe.obstacle());
    Objects.requireNonNull(task).request();
  }

  private void logReadiness(@Nullable String obstacle) {
    long now = platform.clock().nanos();
    if (Objects.equals(obstacle, loggedObstacle)) {
      return;
    } else if (obstacle == null) {
      log(
          Level.INFO,
          (hasBeenReady ? "is ready again after " : "is ready after ") + sinceUnready());
      hasBeenReady = true;
    } else if (loggedObstacle == null) {
      unreadyNanos = now;
      log(Level.WARNING, "is no longer ready: " + obstacle);
    } else if (now - loggedNanos >= REASON_INTERVAL.toNanos()) {
      log(Level.INFO, "is not ready yet: " + obstacle);
    } else {
      return;
    }
    loggedObstacle = obstacle;
    loggedNanos = now;
  }

  private void logDiskSpace() throws IOException {
    long free = platform.files().usableBytes(config.store().data());
    if (!isDiskLow && free < LOW_DISK_BYTES) {
      isDiskLow = true;
      log(
          Level.WARNING,
          "has only %s of free disk space, and rejects writes when that runs out"
              .formatted(Units.size(free)));
    } else if (isDiskLow && free >= 2 * LOW_DISK_BYTES) {
      isDiskLow = false;
      log(Level.INFO, "has %s of free disk space again".formatted(Units.size(free)));
    }
  }

  private String sinceUnready() {
    return Units.seconds(platform.clock().nanos() - unreadyNanos);
  }

  private void log(Level level, String predicate) {
    LOG.log(level, "node " + config.name() + " " + predicate);
  }

  @Override
  public void close() {
    if (task != null) {
      task.close();
    }
  }
}
