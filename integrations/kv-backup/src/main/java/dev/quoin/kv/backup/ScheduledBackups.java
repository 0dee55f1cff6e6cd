package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.spi.internal.retry.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Backs up a store on a schedule and archives its changes, in the background, until closed. The
 * next due time is derived from the backups in the target, so a missed backup starts immediately.
 * Failures are reported as warnings of the {@link Backups}, appear in {@link #status}, and are
 * retried indefinitely. Thread-safe.
 */
public final class ScheduledBackups implements AutoCloseable {
  /** How often the target is listed even when no backup is due, to detect lost files. */
  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(10);

  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
  private static final Duration MAX_RETRY = Duration.ofMinutes(1);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  /**
   * The state of scheduled backups.
   *
   * @param backup the moment of the newest backup, or null if none is known
   * @param archived the time up to which changes are archived, or null if none is known
   * @param gaps how many times the nodes discarded changes before they could be archived
   * @param failures the error message of each task whose latest attempt failed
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

  private final Export source;
  private final Backups backups;
  private final Repository repository;
  private final BackupSchedule schedule;
  private final BooleanSupplier isOnDuty;
  private final @Nullable Archiver archiver;
  private final Map<String, String> failures = new ConcurrentSkipListMap<>();
  private final List<CountDownLatch> tasks = new ArrayList<>();
  private volatile @Nullable ManifestName newest;
  private volatile boolean closing;

  // Accessed only by the backup task.
  private Instant nextRefresh = Instant.MIN;
  private Instant lastTrial;
  private boolean needsFull;
  private Instant lastBackup = Instant.EPOCH;
  private long lastRunFrom;

  private ScheduledBackups(
      Export source, Backups backups, BackupSchedule schedule, BooleanSupplier isOnDuty) {
    this.source = source;
    this.backups = backups;
    this.repository = backups.repository();
    this.schedule = schedule;
    this.isOnDuty = isOnDuty;
    Duration interval = schedule.logInterval();
    this.archiver = interval == null ? null : new Archiver(source, repository, interval);
    this.lastTrial = Instant.ofEpochMilli(repository.platform.clock().wallMillis());
  }

  /**
   * Starts scheduled backups of an embedded store. Close the result before closing the store; doing
   * so also closes {@code backups}.
   */
  public static ScheduledBackups start(EmbeddedKv kv, Backups backups, BackupSchedule schedule) {
    return start(StoreExport.live(kv), backups, schedule, () -> true, null);
  }

  /**
   * Starts scheduled backups on a node. Closing the result also closes {@code backups}.
   *
   * @param isOnDuty whether this node is currently responsible for backups; it is safe for two
   *     nodes to be responsible at once
   * @param trial the trial restore to run periodically, or null for none
   */
  public static ScheduledBackups start(
      Export source,
      Backups backups,
      BackupSchedule schedule,
      BooleanSupplier isOnDuty,
      @Nullable Trial trial) {
    ScheduledBackups started = new ScheduledBackups(source, backups, schedule, isOnDuty);
    started.repeat("archiving", started::archive);
    started.repeat(
        "the backup",
        isLast -> {
          if (!isLast) {
            started.backUp(trial);
          }
        });
    return started;
  }

  /** Runs {@code step} repeatedly. Its argument is true for the last run before closing. */
  private void repeat(String taskName, Consumer<Boolean> step) {
    CountDownLatch ended = new CountDownLatch(1);
    tasks.add(ended);
    repository.platform.scheduler().execute(() -> runStep(taskName, step, ended, 0, Duration.ZERO));
  }

  private void runStep(
      String taskName, Consumer<Boolean> step, CountDownLatch ended, int failed, Duration wait) {
    boolean isLast = closing;
    boolean isOver = isLast;
    Runnable next;
    if (!isLast && wait.compareTo(Duration.ZERO) > 0) {
      next = () -> runStep(taskName, step, ended, failed, wait.minus(ChangeCapture.POLL));
    } else if (attempt(taskName, () -> step.accept(isLast))) {
      next = () -> runStep(taskName, step, ended, 0, Duration.ZERO);
    } else {
      isOver = closing;
      Backoff backoff = new Backoff(FIRST_RETRY, MAX_RETRY, repository.platform.random());
      next = () -> runStep(taskName, step, ended, failed + 1, backoff.pause(failed + 1));
    }
    if (isOver) {
      ended.countDown();
    } else {
      repository.platform.scheduler().schedule(next, ChangeCapture.POLL);
    }
  }

  private boolean attempt(String taskName, Runnable work) {
    try {
      work.run();
      failures.remove(taskName);
      return true;
    } catch (RuntimeException | Error e) {
      String failure = taskName + " failed: " + (e instanceof KvException ? e.getMessage() : e);
      failures.put(taskName, failure);
      repository.warnings.accept(
          closing
              ? taskName
                  + " did not finish before shutdown, and will run again after the next start: "
                  + e.getMessage()
              : failure);
      return false;
    }
  }

  private void archive(boolean isLast) {
    if (archiver != null && isOnDuty.getAsBoolean()) {
      archiver.step(isLast);
    } else if (archiver != null) {
      archiver.stop();
    }
  }

  private void backUp(@Nullable Trial trial) {
    Instant now = Instant.ofEpochMilli(repository.platform.clock().wallMillis());
    if (!isOnDuty.getAsBoolean()) {
      nextRefresh = Instant.MIN;
      lastTrial = now;
      failures.clear();
      return;
    }
    if (archiver != null && archiver.runFrom() == Archiver.NO_RUN && failures.isEmpty()) {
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
    if (now.isAfter(nextRefresh) || isDue(now)) {
      refresh(now);
    }
    if (isDue(now)) {
      BackupRun.run(source, repository, schedule.rate(), needsFull);
      needsFull = false;
      refresh(now);
      attempt("pruning", () -> backups.prune(schedule.retention()));
    }
    if (trial != null && !trial.next().apply(lastTrial).isAfter(now)) {
      lastTrial = now;
      attempt("the trial restore", () -> runTrial(trial));
    }
  }

  private void refresh(Instant now) {
    String timeline = repository.retries.callNodes(source::layout).timeline();
    Timelines found = Timelines.of(repository);
    ManifestName last =
        found.backups().stream()
            .filter(name -> name.timeline().equals(timeline))
            .max(ManifestName.BY_END)
            .orElse(null);
    if (last != null && !last.equals(newest)) {
      // A store's timestamps never go back, so they stay ahead after its clock is corrected.
      boolean isAhead = !attempt("checking the backup's timestamp", () -> checkNotFuture(last));
      lastBackup = isAhead ? now : last.moment();
    }
    newest = last;
    lastRunFrom =
        found.runs().stream()
            .filter(run -> run.timeline().equals(timeline))
            .mapToLong(Timelines.Run::from)
            .max()
            .orElse(0);
    nextRefresh = now.plus(REFRESH_INTERVAL);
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
    ManifestName last = newest;
    long runFrom = archiver == null ? Archiver.NO_RUN : archiver.runFrom();
    return last == null
        || needsFull
        || !schedule.next().apply(lastBackup).isAfter(now)
        || (runFrom != Archiver.NO_RUN && last.until() < Math.max(runFrom, lastRunFrom));
  }

  private void runTrial(Trial trial) {
    try {
      trial.restore().accept(backups.latest());
    } catch (KvException e) {
      // An incremental backup would reuse the damaged file.
      needsFull = e.code() == ErrorCode.DAMAGED;
      throw e;
    }
    List<String> problems = backups.verify().problems();
    if (!problems.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "%s (%s damaged in total)".formatted(problems.get(0), problems.size()));
    }
  }

  /** Returns the current status. Does not block. */
  public Status status() {
    ManifestName last = newest;
    long archived = archiver == null ? 0 : archiver.archivedMillis();
    return new Status(
        last == null ? null : last.moment(),
        archived == 0 ? null : Instant.ofEpochMilli(archived),
        archiver == null ? 0 : archiver.gaps(),
        List.copyOf(failures.values()));
  }

  /**
   * Archives the remaining changes, cancels any backup in progress, and closes the {@link Backups}.
   * Blocks for at most ten seconds.
   */
  @Override
  public void close() {
    closing = true;
    repository.retries.stopRetrying();
    try {
      for (CountDownLatch task : tasks) {
        if (!task.await(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
          repository.warnings.accept(
              "the latest changes may not be archived: "
                  + repository.target
                  + " or the nodes did not respond in time");
        }
        repository.retries.cancel();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      backups.close();
    }
  }
}
