package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The immutable schedule of a {@link ScheduledBackups}.
 *
 * @param next maps the time of a backup to the time at which the next one is due
 * @param logInterval how often changes are archived, and so roughly how much recent data a disaster
 *     can lose; null disables archiving
 * @param retention what the pruning after each backup keeps
 * @param rate the maximum read rate in bytes per second; see {@link Backup#rate}
 */
public record BackupSchedule(
    UnaryOperator<Instant> next, @Nullable Duration logInterval, Retention retention, long rate) {
  /** The maximum {@link #logInterval}: 10 minutes. */
  public static final Duration MAX_LOG_INTERVAL = Duration.ofMinutes(10);

  /**
   * Validates the schedule.
   *
   * @throws KvException INVALID_ARGUMENT if {@code rate} or {@code logInterval} is out of range
   */
  public BackupSchedule {
    Backup.checkRate(rate);
    if (logInterval != null
        && (logInterval.isNegative() || logInterval.compareTo(MAX_LOG_INTERVAL) > 0)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "log interval: " + logInterval + " (expected: 0 to 10 minutes)");
    }
  }

  /**
   * Returns a schedule with one backup per {@code period} and a node's defaults otherwise: it keeps
   * the last seven backups and seven daily ones, archives changes every ten seconds, and keeps them
   * for a week.
   */
  public static BackupSchedule every(Duration period) {
    return new BackupSchedule(
        last -> last.plus(period),
        Duration.ofSeconds(10),
        new Retention(7, 7, 0, 0, Duration.ofDays(7)),
        Backup.DEFAULT_RATE);
  }
}
