package dev.quoin.kv.cli;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.backup.Restore;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.backup.NodeBackups;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits for the archive after a keyspace was dropped. A restore that does not wait misses the last
 * writes, and its result then hides the drop from later restores.
 */
final class ArchiveLag {
  /** Backups that end earlier than this are not those of a running archive. */
  private static final Duration MAX_LAG = Duration.ofMinutes(1);

  private static final Duration PAUSE = Duration.ofMillis(250);

  private ArchiveLag() {}

  /** Returns the latest moment, once the archive has had time to record a drop of the keyspace. */
  static Restore latest(Backups backups, KvClient target, String keyspace, PrintStream err) {
    Clock clock = Platform.system().clock();
    Instant began = Instant.ofEpochMilli(clock.wallMillis());
    long deadline = clock.nanos() + MAX_LAG.toNanos();
    Restore latest = backups.latest();
    if (!latest.layout().routes().containsKey(keyspace)
        || latest.moment().isBefore(began.minus(MAX_LAG))
        || target.keyspaces().contains(keyspace)
        || !makesBackups(target)) {
      return latest;
    }
    err.println("kv: waiting up to a minute for the nodes to archive their latest changes");
    while (latest.moment().isBefore(began)
        && clock.nanos() - deadline < 0
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(PAUSE.toNanos());
      latest = backups.latest();
    }
    return latest;
  }

  private static boolean makesBackups(KvClient target) {
    ClusterAdmin admin = target.admin();
    try {
      return admin.replicas().entrySet().stream()
          .filter(node -> node.getValue().isPresent())
          .anyMatch(
              node ->
                  admin.describe(node.getKey()).keySet().stream()
                      .anyMatch(ArchiveLag::isOfBackups));
    } catch (KvException e) {
      if (e.code() == ErrorCode.FORBIDDEN) {
        // The user may restore, but not see the nodes. The command still says where the backups
        // end.
        return false;
      } else if (e.code() != ErrorCode.UNSUPPORTED) {
        throw e;
      }
      return target.describe().keySet().stream().anyMatch(ArchiveLag::isOfBackups);
    }
  }

  private static boolean isOfBackups(String fact) {
    return fact.startsWith(NodeBackups.FACT);
  }
}
