package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;

/** The times at which a {@link RecurringTask} runs. */
@FunctionalInterface
public interface Schedule {
  /**
   * Returns the first occurrence strictly after an instant. Workers call this from several threads,
   * and with any instant, so it must be quick and depend only on its argument.
   */
  Instant next(Instant after);

  /**
   * Returns the multiples of an interval since 1970 in UTC. An hourly task thus runs on the hour,
   * however long it takes and whenever its process starts.
   *
   * @throws IllegalArgumentException unless the interval is between 1 ms and 100 years
   */
  static Schedule every(Duration interval) {
    long millis = WorkerOptions.check("interval", interval, Duration.ofMillis(1)).toMillis();
    return after ->
        Instant.ofEpochMilli((Math.floorDiv(after.toEpochMilli(), millis) + 1) * millis);
  }

  /**
   * Returns one occurrence on each day. A time that a change of the clocks skips is later by the
   * length of the gap, and one that it repeats counts the first time.
   */
  static Schedule daily(LocalTime time, ZoneId zone) {
    requireNonNull(time, "time");
    requireNonNull(zone, "zone");
    return after -> {
      // A gap can move yesterday's occurrence past midnight.
      for (LocalDate day = LocalDate.ofInstant(after, zone).minusDays(1); ; day = day.plusDays(1)) {
        Instant occurrence = ZonedDateTime.of(day, time, zone).toInstant();
        if (occurrence.isAfter(after)) {
          return occurrence;
        }
      }
    };
  }
}
