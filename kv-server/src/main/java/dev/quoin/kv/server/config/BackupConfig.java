package dev.quoin.kv.server.config;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.BackupSchedule;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.backup.Retention;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of scheduled backups ({@code quoin.backup}). Immutable.
 *
 * @param target opens the backup destination
 * @param schedule when backups run, and which are retained
 * @param nextTrial returns the time of the first trial restore after a given time; null to disable
 *     trial restores
 * @param trialDirectory the parent of the scratch directory for trial restores
 */
public record BackupConfig(
    Function<Platform, BackupTarget> target,
    BackupSchedule schedule,
    @Nullable UnaryOperator<Instant> nextTrial,
    Path trialDirectory) {
  private static final int MAX_KEPT = 100_000;

  private static final Map<String, String> CRON_SHORTCUTS =
      Map.of(
          "@hourly", "0 * * * *",
          "@daily", "0 0 * * *",
          "@midnight", "0 0 * * *",
          "@weekly", "0 0 * * 0",
          "@monthly", "0 0 1 * *",
          "@yearly", "0 0 1 1 *",
          "@annually", "0 0 1 1 *");

  /** Returns null if scheduled backups are disabled. */
  static @Nullable BackupConfig read(
      Settings settings, Path data, Map<String, String> environment) {
    String to = settings.text("to");
    if (!to.isEmpty() && !to.contains("://")) {
      Path place = settings.path("to").toAbsolutePath().normalize();
      if (place.startsWith(data.toAbsolutePath().normalize()) || Files.isRegularFile(place)) {
        throw settings.unexpected(
            "to", "a directory outside quoin.store.data, preferably on another disk");
      }
    }
    Settings log = settings.block("log");
    Settings keep = settings.block("keep");
    Duration interval =
        log.duration("interval", Duration.ofMillis(200), BackupSchedule.MAX_LOG_INTERVAL);
    Retention retention =
        new Retention(
            keep.number("last", 0, MAX_KEPT),
            keep.number("days", 0, MAX_KEPT),
            keep.number("weeks", 0, MAX_KEPT),
            keep.number("months", 0, MAX_KEPT),
            log.days("days", MAX_KEPT));
    BackupConfig config =
        new BackupConfig(
            platform -> Backups.target(to, environment, platform),
            new BackupSchedule(
                cron(settings, "schedule"),
                log.flag("enabled") ? interval : null,
                retention,
                settings.size("rate", Backup.MIN_RATE, 1L << 40)),
            settings.text("trial-restore").isEmpty() ? null : cron(settings, "trial-restore"),
            settings.text("trial-directory").isEmpty()
                ? Path.of(System.getProperty("java.io.tmpdir"))
                : settings.path("trial-directory"));
    List.of(log, keep, settings).forEach(Settings::rejectUnknown);
    return to.isEmpty() ? null : config;
  }

  private static UnaryOperator<Instant> cron(Settings settings, String name) {
    String expected =
        "a cron expression with minute, hour, day, month and weekday, such as \"0 3 * * *\"";
    ExecutionTime times;
    try {
      times =
          ExecutionTime.forCron(
              new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX))
                  .parse(normalized(settings.text(name))));
    } catch (IllegalArgumentException e) {
      throw settings.unexpected(name, expected);
    }
    UnaryOperator<Instant> next =
        after ->
            times
                .nextExecution(after.truncatedTo(ChronoUnit.SECONDS).atZone(ZoneOffset.UTC))
                .map(ZonedDateTime::toInstant)
                .orElse(Instant.MAX);
    if (next.apply(Instant.EPOCH).equals(Instant.MAX)) {
      throw settings.unexpected(name, "a cron expression that matches an existing date");
    }
    return next;
  }

  /** The parser has no shortcuts, and reads SUN as 7, which cannot start a range. */
  private static String normalized(String cron) {
    return CRON_SHORTCUTS.getOrDefault(cron.strip(), cron).replaceAll("(?i)SUN-(?!SUN)", "0-");
  }
}
