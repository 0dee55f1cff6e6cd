package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The rules for pruning. A backup is kept if any rule selects it. Days, weeks and months are in
 * UTC, and only those that have a backup count, so an outage does not expire anything.
 *
 * @param last the number of most recent backups to keep; the newest is kept even if this is 0
 * @param days the number of days for which to keep the day's last backup
 * @param weeks the number of weeks, starting on Monday, for which to keep the week's last backup
 * @param months the number of months for which to keep the month's last backup
 * @param log how far back from the latest moment to keep archived changes, and the backups needed
 *     to restore them
 */
public record Retention(int last, int days, int weeks, int months, Duration log) {
  /**
   * Validates the rules.
   *
   * @throws KvException INVALID_ARGUMENT if any value is negative
   */
  public Retention {
    if (last < 0 || days < 0 || weeks < 0 || months < 0 || log.isNegative()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "retention: last %s, days %s, weeks %s, months %s, log %s days (expected: each >= 0)"
              .formatted(last, days, weeks, months, log.toDays()));
    }
  }

  /** Returns the backups selected by every rule except {@link #log}. */
  Set<ManifestName> select(List<ManifestName> backups) {
    List<ManifestName> newestFirst =
        backups.stream().sorted(ManifestName.BY_END.reversed()).toList();
    Set<ManifestName> kept =
        new HashSet<>(newestFirst.subList(0, Math.min(backups.size(), Math.max(1, last))));
    kept.addAll(onePer(newestFirst, days, day -> day));
    kept.addAll(onePer(newestFirst, weeks, day -> day.with(DayOfWeek.MONDAY)));
    kept.addAll(onePer(newestFirst, months, day -> day.withDayOfMonth(1)));
    return kept;
  }

  private static List<ManifestName> onePer(
      List<ManifestName> newestFirst, int count, UnaryOperator<LocalDate> period) {
    Map<LocalDate, ManifestName> newest = new LinkedHashMap<>();
    newestFirst.forEach(backup ->
        newest.putIfAbsent(
            period.apply(LocalDate.ofInstant(backup.moment(), ZoneOffset.UTC)), backup));
    return newest.values().stream().limit(count).toList();
  }
}
