package dev.quoin.kv.cli.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.backup.Restore;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits for the change archive to catch up before a dropped keyspace is restored. Without the wait,
 * the restore would miss the last writes, and the restored keyspace would then hide the drop from
 * later restores.
 */
final class ArchiveLag {
  /** If the newest restore point is older than this, archiving is assumed to have stopped. */
  private static final Duration MAX_LAG = Duration.ofMinutes(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private ArchiveLag() {}

  /**
   * Returns the latest restore point. If the keyspace was just dropped from {@code target}, first
   * waits for the archive to reach the current time.
   */
  static Restore latest(Backups backups, KvClient target, String keyspace, PrintStream err) {
    Clock clock = Platform.system().clock();
    Instant start = Instant.ofEpochMilli(clock.wallMillis());
    long deadline = clock.nanos() + MAX_LAG.toNanos();
    Restore latest = backups.latest();
    if (!latest.layout().routes().containsKey(keyspace)
        || latest.moment().isBefore(start.minus(MAX_LAG))
        || target.keyspaces().contains(keyspace)
        || !hasBackupsEnabled(target)) {
      return latest;
    }
    err.println("kv: waiting up to a minute for the nodes to archive their latest changes");
    while (latest.moment().isBefore(start)
        && clock.nanos() - deadline < 0
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      latest = backups.latest();
    }
    if (latest.moment().isBefore(start) && latest.layout().routes().containsKey(keyspace)) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "the backups end at %s, so they may lack the last writes to keyspace %s; try again later, or pass that time with --at"
              .formatted(latest.moment(), keyspace));
    }
    return latest;
  }

  private static boolean hasBackupsEnabled(KvClient target) {
    ClusterAdmin admin = target.admin();
    try {
      return admin.replicas().entrySet().stream()
          .filter(node -> node.getValue().isPresent())
          .anyMatch(node ->
              admin.describe(node.getKey()).keySet().stream().anyMatch(ArchiveLag::isBackupStatus));
    } catch (KvException e) {
      if (e.code() == ErrorCode.FORBIDDEN) {
        // The user may restore but not inspect nodes. The command still reports where backups end.
        return false;
      } else if (!e.isUnsupportedOperation()) {
        throw e;
      }
      return target.describe().keySet().stream().anyMatch(ArchiveLag::isBackupStatus);
    }
  }

  private static boolean isBackupStatus(String name) {
    return name.startsWith(Facts.BACKUP);
  }
}
