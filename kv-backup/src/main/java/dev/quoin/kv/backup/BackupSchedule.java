package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * When {@link ScheduledBackups} do what. Immutable.
 *
 * @param next tells when the next backup is due after one at a given time
 * @param logInterval how often changes are archived, which is what a disaster may cost; null for
 *     never
 * @param retention what is kept after each backup
 * @param rate see {@link Backup#rate}
 */
public record BackupSchedule(
    UnaryOperator<Instant> next, @Nullable Duration logInterval, Retention retention, long rate) {
  /** The longest {@link #logInterval}. */
  public static final Duration LONGEST_INTERVAL = Duration.ofMinutes(10);

  /** Rejects what is out of range with INVALID_ARGUMENT. */
  public BackupSchedule {
    Backup.checkRate(rate);
    if (logInterval != null
        && (logInterval.isNegative() || logInterval.compareTo(LONGEST_INTERVAL) > 0)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "log interval: " + logInterval + " (expected: 0 to 10 minutes)");
    }
  }

  /**
   * Returns a backup each period, kept as a node keeps them by default, and a week of changes
   * archived every ten seconds.
   */
  public static BackupSchedule every(Duration period) {
    return new BackupSchedule(
        last -> last.plus(period),
        Duration.ofSeconds(10),
        new Retention(7, 7, 0, 0, Duration.ofDays(7)),
        Backup.USUAL_RATE);
  }
}
