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
 * What pruning keeps: a backup stays if any of these rules wants it. Days, weeks and months are
 * those of UTC, and only those count that have a backup, so an outage ages nothing out.
 *
 * @param last the newest so many backups; the very newest stays in any case
 * @param days the newest backup of each of so many days
 * @param weeks the same of weeks, which begin on Monday
 * @param months the same of months
 * @param log every archived moment so far back from the latest, with the backups that it builds on
 */
public record Retention(int last, int days, int weeks, int months, Duration log) {
  /** Rejects what is negative with INVALID_ARGUMENT. */
  public Retention {
    if (last < 0 || days < 0 || weeks < 0 || months < 0 || log.isNegative()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "retention: last %s, days %s, weeks %s, months %s, log %s days (expected: each >= 0)"
              .formatted(last, days, weeks, months, log.toDays()));
    }
  }

  /** Returns the backups that the rules by count keep. */
  Set<Name> select(List<Name> backups) {
    List<Name> newestFirst = backups.stream().sorted(Name.BY_END.reversed()).toList();
    Set<Name> kept =
        new HashSet<>(newestFirst.subList(0, Math.min(backups.size(), Math.max(1, last))));
    kept.addAll(onePer(newestFirst, days, day -> day));
    kept.addAll(onePer(newestFirst, weeks, day -> day.with(DayOfWeek.MONDAY)));
    kept.addAll(onePer(newestFirst, months, day -> day.withDayOfMonth(1)));
    return kept;
  }

  private static List<Name> onePer(
      List<Name> newestFirst, int count, UnaryOperator<LocalDate> period) {
    Map<LocalDate, Name> newest = new LinkedHashMap<>();
    newestFirst.forEach(
        backup ->
            newest.putIfAbsent(
                period.apply(LocalDate.ofInstant(backup.moment(), ZoneOffset.UTC)), backup));
    return newest.values().stream().limit(count).toList();
  }
}
