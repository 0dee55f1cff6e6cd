package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.export.BackupEvent;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.LastLocation;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Backs up a store on a schedule and archives its changes, in the background, until closed. The
 * next due time is derived from the backups in the target, so a missed backup starts immediately.
 * Failures are reported as warnings of the {@link Backups}, appear in {@link #status}, and are
 * retried indefinitely. While another copy of the store writes to the location, this one is
 * refused. A directory that has lost its backups, as when its volume is not mounted, is reported as
 * a failure until they return or {@link Backup} writes a new one there. Thread-safe.
 */
public final class ScheduledBackups implements AutoCloseable {
  /** The target is listed once per so many archive intervals, to detect lost files. */
  private static final int INTERVALS_PER_REFRESH = 60;

  private static final Duration MIN_REFRESH = Duration.ofSeconds(5);
  private static final Duration MAX_REFRESH = Duration.ofMinutes(10);
  private static final String ARCHIVING = "archiving";
  private static final String BACKUP = "the backup";
  private static final String CLAIMING = "claiming the location";
  private static final String WATCHING = "checking the backups";
  private static final String RECORDING = "recording the location";
  private static final String TRIAL = "the trial restore";

  /**
   * The state of scheduled backups.
   *
   * @param backup the moment of the newest intact backup, or null if none is known
   * @param archived the latest moment that the backups and the archive restore, or null if none is
   *     known
   * @param gaps how many times this process could not continue the archive
   * @param failures the error message of each task whose latest attempt failed, and a message while
   *     new changes cannot be restored
   */
  public record Status(
      @Nullable Instant backup, @Nullable Instant archived, long gaps, List<String> failures) {}

  /**
   * A periodic trial restore of the latest moment, followed by verification of all other files.
   *
   * @param next maps the time of a trial to the time at which the next one is due
   * @param restore restores to a scratch location and deletes the result; throws on failure
   */
  public record Trial(UnaryOperator<Instant> next, Consumer<Restore> restore) {}

  /**
   * What the {@link Coverage} of the location was at the last listing.
   *
   * @param newest the newest intact backup of this store's timeline
   * @param intactFrom the time after which this timeline's archive has no gap or damage
   * @param end the latest restorable moment of any timeline, or 0
   * @param hasBackups whether there is any backup, intact or not
   */
  private record Survey(
      @Nullable ManifestName newest, long intactFrom, long end, boolean hasBackups) {
    /** Returns whether a run of the archive that began at a time can be restored to its end. */
    boolean restores(long runFrom) {
      return newest != null && newest.until() >= Math.max(runFrom, intactFrom);
    }
  }

  private final Export source;
  private final Backups backups;
  private final Repository repository;
  private final BackupSchedule schedule;
  private final BooleanSupplier isOnDuty;
  private final @Nullable Archiver archiver;
  private final Clock clock;
  private final RepeatedTasks tasks;
  private final Ownership ownership;
  private final OwnerWatch watch;
  private final UsedDirectory directory;
  private final Duration renewal;
  private final Duration refreshInterval;

  /** Null until this node has listed the location as its owner. */
  private volatile @Nullable Survey survey;

  // Accessed only by the task that claims or watches the location.
  private long renewalNanos;
  private boolean wasOnDuty;

  // Accessed only by the backup task.
  private long refreshNanos;
  private @Nullable ManifestName newest;
  private Instant lastTrial;
  private boolean needsFull;
  private Instant lastBackup = Instant.EPOCH;

  private ScheduledBackups(
      Export source,
      LastLocation last,
      Backups backups,
      BackupSchedule schedule,
      BooleanSupplier isOnDuty) {
    this.source = source;
    this.backups = backups;
    this.repository = backups.repository();
    this.schedule = schedule;
    this.isOnDuty = isOnDuty;
    Duration interval = schedule.logInterval();
    Duration pace = interval == null ? OwnerClaim.MAX_RENEWAL : interval;
    this.renewal = clamp(pace, OwnerClaim.MIN_RENEWAL, OwnerClaim.MAX_RENEWAL);
    this.refreshInterval =
        clamp(pace.multipliedBy(INTERVALS_PER_REFRESH), MIN_REFRESH, MAX_REFRESH);
    this.clock = repository.platform.clock();
    this.renewalNanos = clock.nanos();
    this.tasks = new RepeatedTasks(repository);
    this.ownership = new Ownership(source, repository, renewal);
    this.watch = new OwnerWatch(source, repository, OwnerClaim.timeout(renewal).plus(pace));
    this.directory = new UsedDirectory(repository.target, last);
    this.archiver =
        interval == null ? null : new Archiver(source, repository, interval, ownership::check);
    this.lastTrial = Instant.ofEpochMilli(repository.platform.clock().wallMillis());
  }

  /**
   * Starts scheduled backups of an embedded store. Close the result before closing the store; doing
   * so also closes {@code backups}.
   */
  public static ScheduledBackups start(EmbeddedKv kv, Backups backups, BackupSchedule schedule) {
    StoreExport source = StoreExport.live(kv);
    return start(source, source.lastLocation(), backups, schedule, () -> true, null);
  }

  /**
   * Starts scheduled backups on a node. Closing the result also closes {@code backups}.
   *
   * @param isOnDuty whether this node is currently responsible for backups; it is safe for two
   *     nodes to be responsible at once
   * @param trial the trial restore to run periodically, or null for none
   */
  @Internal
  public static ScheduledBackups start(
      Export source,
      LastLocation last,
      Backups backups,
      BackupSchedule schedule,
      BooleanSupplier isOnDuty,
      @Nullable Trial trial) {
    ScheduledBackups started = new ScheduledBackups(source, last, backups, schedule, isOnDuty);
    started.tasks.repeat(ARCHIVING, started::archive);
    started.tasks.repeat(
        BACKUP,
        isLast -> {
          if (!isLast) {
            started.backUp(trial);
          }
        });
    started.tasks.repeat(
        "coordinating backups",
        isLast -> {
          if (!isLast) {
            started.directory.recall();
            started.claimOrWatch(trial != null);
          }
        });
    return started;
  }

  private static Duration clamp(Duration value, Duration min, Duration max) {
    return value.compareTo(min) < 0 ? min : Collections.min(List.of(value, max));
  }

  private void claimOrWatch(boolean hasTrials) {
    boolean onDuty = isOnDuty.getAsBoolean();
    if (onDuty == wasOnDuty && clock.nanos() - renewalNanos < 0) {
      return;
    }
    long began = clock.nanos();
    boolean stepsDown = wasOnDuty && !onDuty;
    wasOnDuty = onDuty;
    if (onDuty) {
      tasks.failures.remove(WATCHING);
      tasks.attempt(
          CLAIMING,
          () ->
              withRoom(() ->
                  ownership.renew(this::ownReport, previous -> inherit(previous, hasTrials))));
    } else if (stepsDown) {
      OwnerClaim.Report last = ownReport();
      watch.update(last);
      tasks.attempt(WATCHING, () -> ownership.release(last));
    } else {
      tasks.failures.keySet().retainAll(Set.of(WATCHING, RECORDING));
      tasks.attempt(WATCHING, watch::look);
    }
    tasks.attempt(RECORDING, directory::save);
    renewalNanos =
        began
            + (stepsDown || (onDuty && ownership.isWaiting()) ? OwnerClaim.MIN_RENEWAL : renewal)
                .toNanos();
  }

  /** Continues from the claim that this node has just replaced. */
  private void inherit(OwnerClaim.Report previous, boolean hasTrials) {
    // A volume that was mounted late lacks the backups of the last listing.
    survey = null;
    // A failed trial is reported until one succeeds, whichever node runs it.
    String failure = previous.failures().get(TRIAL);
    if (hasTrials && failure != null) {
      tasks.failures.put(TRIAL, failure);
    }
  }

  /**
   * Pruning follows a successful backup, so a location that failed backups have filled needs this.
   */
  private void withRoom(Runnable write) {
    try {
      write.run();
    } catch (KvException e) {
      if (e.code() == ErrorCode.NO_SPACE) {
        try {
          Pruner.sweep(repository);
        } catch (KvException second) {
          e.addSuppressed(second);
        }
      }
      throw e;
    }
  }

  private boolean isOwner() {
    return ownership.isHeld() && isOnDuty.getAsBoolean();
  }

  private void archive(boolean isLast) {
    try {
      if (archiver != null && isOwner()) {
        archiver.step(isLast);
      } else if (archiver != null) {
        archiver.stop();
      }
    } finally {
      if (isLast) {
        ownership.close(ownReport());
      }
    }
  }

  private void backUp(@Nullable Trial trial) {
    Instant now = Instant.ofEpochMilli(clock.wallMillis());
    if (!isOwner()) {
      survey = null;
      lastTrial = now;
      return;
    }
    if (archiver != null
        && archiver.runFrom() == Archiver.NO_RUN
        && !tasks.failures.containsKey(ARCHIVING)) {
      // Wait for archiving to start, because the archive cannot build on an earlier backup.
      return;
    }
    if (Timelines.isFuture(
        Collections.max(List.of(lastBackup, lastTrial)).toEpochMilli(),
        repository.platform.clock())) {
      // The clock was set back.
      newest = null;
      lastBackup = now;
      lastTrial = now;
    }
    if (clock.nanos() - refreshNanos >= 0 || isDue(now)) {
      refresh(now);
    }
    if (isDue(now)) {
      withRoom(() ->
          BackupRun.reported(
              clock,
              this::log,
              () ->
                  BackupRun.run(source, repository, schedule.rate(), needsFull, ownership::check)));
      needsFull = false;
      refresh(now);
      tasks.attempt("pruning", () -> backups.prune(schedule.retention()));
      refresh(now);
    }
    if (trial != null && !trial.next().apply(lastTrial).isAfter(now)) {
      lastTrial = now;
      tasks.attempt(TRIAL, () -> runTrial(trial));
      refresh(now);
    }
  }

  /** A failure is reported with its cause, once, so its retries are not logged. */
  private void log(BackupEvent event) {
    if (event.stage() == BackupEvent.Stage.FINISHED
        || (event.stage() == BackupEvent.Stage.BEGAN && !tasks.failures.containsKey(BACKUP))) {
      event.log("the scheduled backup to " + repository.target);
    }
  }

  private void refresh(Instant now) {
    String timeline = repository.retries.callNodes(source::layout).timeline();
    Coverage coverage = Coverage.of(repository);
    Timelines intact = coverage.intact().only(timeline);
    ManifestName last = intact.newest().orElse(null);
    if (last != null && !last.equals(newest)) {
      // A store's timestamps never go back, so they stay ahead after its clock is corrected.
      boolean isAhead =
          !tasks.attempt("checking the backup's timestamp", () -> checkNotFuture(last));
      lastBackup = isAhead ? now : last.moment();
    }
    newest = last;
    long written =
        coverage.all().only(timeline).runs().stream()
            .mapToLong(Timelines.Run::until)
            .max()
            .orElse(0);
    long intactFrom =
        intact.runs().stream()
            .filter(run -> run.until() == written)
            .mapToLong(Timelines.Run::from)
            .max()
            .orElse(written);
    survey =
        new Survey(last, intactFrom, coverage.intact().end(), !coverage.all().backups().isEmpty());
    refreshNanos = clock.nanos() + refreshInterval.toNanos();
  }

  private void checkNotFuture(ManifestName backup) {
    if (Timelines.isFuture(backup.until(), repository.platform.clock())) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          "the backup is dated %s, in the future, because a clock was ahead; backups continue, but only the listed moments can be restored"
              .formatted(backup.moment()));
    }
  }

  private boolean isDue(Instant now) {
    Survey known = survey;
    long runFrom = archiver == null ? Archiver.NO_RUN : archiver.runFrom();
    return known == null
        || newest == null
        || needsFull
        || !schedule.next().apply(lastBackup).isAfter(now)
        || (runFrom != Archiver.NO_RUN && !known.restores(runFrom));
  }

  private void runTrial(Trial trial) {
    try {
      trial.restore().accept(backups.latest());
    } catch (KvException e) {
      // An incremental backup would reuse the damaged file.
      needsFull = e.code() == ErrorCode.DAMAGED;
      if (e.code() == ErrorCode.NO_SPACE) {
        verify();
      }
      throw e;
    }
    verify();
  }

  private void verify() {
    List<String> problems = backups.verify().problems();
    if (!problems.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "%s (%s damaged in total)".formatted(problems.get(0), problems.size()));
    }
  }

  private Map<String, String> ownFailures() {
    // TreeMap's bulk copy of a sorted map fails if a task removes an entry meanwhile.
    Map<String, String> copy = new TreeMap<>();
    tasks.failures.forEach(copy::put);
    return copy;
  }

  /** Returns the status that this node publishes as the owner. */
  private OwnerClaim.Report ownReport() {
    Map<String, String> failures = ownFailures();
    failures.remove(CLAIMING);
    Survey known = survey;
    if (known == null) {
      return new OwnerClaim.Report(0, 0, failures);
    }
    ManifestName last = known.newest();
    long backup = last == null ? 0 : last.until();
    Archiver.Span run = archiver == null ? null : archiver.archived();
    if (run == null) {
      return new OwnerClaim.Report(backup, 0, failures);
    } else if (known.restores(run.from())) {
      return new OwnerClaim.Report(backup, Math.max(backup, run.until()), failures);
    } else if (known.hasBackups()) {
      failures.put(
          "restoring",
          "nothing %scan be restored until the next backup has finished"
              .formatted(
                  known.end() == 0 ? "" : "after " + Instant.ofEpochMilli(known.end()) + " "));
    }
    return new OwnerClaim.Report(backup, known.end(), failures);
  }

  /**
   * Returns the current status. A node that is not on duty repeats that of the one that is. Does
   * not block.
   */
  public Status status() {
    OwnerClaim.Report report = isOnDuty.getAsBoolean() ? ownReport() : watch.report();
    Map<String, String> failures = new TreeMap<>(report.failures());
    failures.putAll(ownFailures());
    return new Status(
        moment(report.backupMillis()),
        moment(report.archivedMillis()),
        archiver == null ? 0 : archiver.gaps(),
        List.copyOf(failures.values()));
  }

  private static @Nullable Instant moment(long millis) {
    return millis == 0 ? null : Instant.ofEpochMilli(millis);
  }

  /**
   * Archives the remaining changes, cancels any backup in progress, and closes the {@link Backups}.
   * Blocks for at most ten seconds.
   */
  @Override
  public void close() {
    try {
      tasks.close();
    } finally {
      backups.close();
    }
  }
}
