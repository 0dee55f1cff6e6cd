package dev.quoin.kv.server;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.spi.transport.ListenOptions;
import java.lang.management.ManagementFactory;

/**
 * Limits connections to half of the process's free file descriptors, so that clients cannot use up
 * the descriptors that the store needs.
 */
final class FileDescriptorBudget {
  private static final System.Logger LOG = System.getLogger(FileDescriptorBudget.class.getName());

  /** A reduced connection limit is logged at INFO if it is below this, otherwise at DEBUG. */
  private static final int LOW_LIMIT = 1_000;

  private final long forConnections;
  private final int listeners;

  /** Divides half of {@code free} file descriptors among the listeners. */
  FileDescriptorBudget(long free, int listeners) {
    this.forConnections = free / 2;
    this.listeners = listeners;
  }

  /** Returns a budget for the descriptors that are free now. Call it after opening the store. */
  static FileDescriptorBudget now(int listeners) {
    return new FileDescriptorBudget(free(), listeners);
  }

  private static long free() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? system.getMaxFileDescriptorCount() - system.getOpenFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  /** Returns a listener's options, with the connection limit capped at its share of the budget. */
  ListenOptions options(ListenerConfig listener) {
    ListenOptions configured = listener.options();
    long limit = Math.max(1, forConnections / listeners);
    if (configured.maxConnections() <= limit) {
      return configured;
    }
    LOG.log(
        limit < LOW_LIMIT ? System.Logger.Level.INFO : System.Logger.Level.DEBUG,
        "listener {0} is limited to {1} connections (configured: {2}) by the open file limit; raise"
            + " \"ulimit -n\" to allow more",
        listener.name(),
        Long.toString(limit),
        Integer.toString(configured.maxConnections()));
    return configured.maxConnections((int) limit);
  }
}
