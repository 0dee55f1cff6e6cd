package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.export.Export;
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
 * Backs a store up on a schedule and archives its changes, in the background, until it is closed.
 * What is due is read from the target, so a backup that was missed is made at once. Failures are
 * warnings of the {@link Backups}, show in {@link #status}, and are retried for ever. Thread-safe.
 */
public final class ScheduledBackups implements AutoCloseable {
  /** How often the target is looked at although nothing is due: files may have been lost. */
  private static final Duration LOOK = Duration.ofMinutes(10);

  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
  private static final Duration LONGEST_RETRY = Duration.ofMinutes(1);
  private static final Duration CLOSING = Duration.ofSeconds(5);

  /**
   * How it is going.
   *
   * @param backup the moment of the newest backup, or null
   * @param archived up to when changes are archived, or null
   * @param gaps how often changes were gone before they could be archived
   * @param failures what has failed and not succeeded since
   */
  public record Status(
      @Nullable Instant backup, @Nullable Instant archived, long gaps, List<String> failures) {}

  /**
   * A trial restore of the latest moment, after which all other files are verified.
   *
   * @param next tells when one is due after a given time
   * @param restore restores to a scratch place and removes the result; throws if it fails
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
  private volatile @Nullable Name newest;
  private volatile boolean closing;

  // Of the task that makes backups.
  private Instant nextLook = Instant.MIN;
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

  /** Starts for a store in this process. Close this before the store; it closes {@code backups}. */
  public static ScheduledBackups start(EmbeddedKv kv, Backups backups, BackupSchedule schedule) {
    return start(StoreExport.live(kv), backups, schedule, () -> true, null);
  }

  /**
   * Starts for a node.
   *
   * @param isOnDuty whether it is this node's turn; two that both think so do no harm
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

  /** Repeats a step, which is told whether it is the last before closing. */
  private void repeat(String what, Consumer<Boolean> step) {
    CountDownLatch ended = new CountDownLatch(1);
    tasks.add(ended);
    repository
        .platform
        .scheduler()
        .execute(() -> turn(what, step, ended, FIRST_RETRY, Duration.ZERO));
  }

  private void turn(
      String what, Consumer<Boolean> step, CountDownLatch ended, Duration retry, Duration wait) {
    boolean isLast = closing;
    boolean isOver = isLast;
    Runnable next;
    if (!isLast && wait.compareTo(Duration.ZERO) > 0) {
      next = () -> turn(what, step, ended, retry, wait.minus(ChangeCapture.POLL));
    } else if (attempt(what, () -> step.accept(isLast))) {
      next = () -> turn(what, step, ended, FIRST_RETRY, Duration.ZERO);
    } else {
      isOver = closing;
      next =
          () ->
              turn(
                  what,
                  step,
                  ended,
                  Collections.min(List.of(retry.multipliedBy(2), LONGEST_RETRY)),
                  retry);
    }
    if (isOver) {
      ended.countDown();
    } else {
      repository.platform.scheduler().schedule(next, ChangeCapture.POLL);
    }
  }

  private boolean attempt(String what, Runnable work) {
    try {
      work.run();
      failures.remove(what);
      return true;
    } catch (RuntimeException | Error e) {
      String failure = what + " failed: " + (e instanceof KvException ? e.getMessage() : e);
      failures.put(what, failure);
      repository.warnings.accept(
          closing
              ? what
                  + " ends unfinished, and is made up for after the next start: "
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
      nextLook = Instant.MIN;
      lastTrial = now;
      failures.clear();
      return;
    }
    if (archiver != null && archiver.runFrom() == Archiver.NO_RUN && failures.isEmpty()) {
      // The archive is about to begin, and could not build on a backup made before.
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
    if (now.isAfter(nextLook) || isDue(now)) {
      look(now);
    }
    if (isDue(now)) {
      BackupRun.run(source, repository, schedule.rate(), needsFull);
      needsFull = false;
      look(now);
      attempt("pruning", () -> backups.prune(schedule.retention()));
    }
    if (trial != null && !trial.next().apply(lastTrial).isAfter(now)) {
      lastTrial = now;
      attempt("the trial restore", () -> tryOut(trial));
    }
  }

  private void look(Instant now) {
    String timeline = repository.retries.ask(source::layout).timeline();
    Timelines found = Timelines.of(repository);
    Name last =
        found.backups().stream()
            .filter(name -> name.timeline().equals(timeline))
            .max(Name.BY_END)
            .orElse(null);
    if (last != null && !last.equals(newest)) {
      // The times of a store never go back, even when its clock does.
      boolean isAhead = !attempt("dating the backup", () -> checkPresent(last));
      lastBackup = isAhead ? now : last.moment();
    }
    newest = last;
    lastRunFrom =
        found.runs().stream()
            .filter(run -> run.timeline().equals(timeline))
            .mapToLong(Timelines.Run::from)
            .max()
            .orElse(0);
    nextLook = now.plus(LOOK);
  }

  private void checkPresent(Name backup) {
    if (Timelines.isFuture(backup.until(), repository.platform.clock())) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          "its moment is %s (expected: about now), as a clock was ahead; backups go on, but only the listed moments can be restored"
              .formatted(backup.moment()));
    }
  }

  private boolean isDue(Instant now) {
    Name last = newest;
    long runFrom = archiver == null ? Archiver.NO_RUN : archiver.runFrom();
    return last == null
        || needsFull
        || !schedule.next().apply(lastBackup).isAfter(now)
        || (runFrom != Archiver.NO_RUN && last.until() < Math.max(runFrom, lastRunFrom));
  }

  private void tryOut(Trial trial) {
    try {
      trial.restore().accept(backups.latest());
    } catch (KvException e) {
      // Further backups would share the damaged file.
      needsFull = e.code() == ErrorCode.DAMAGED;
      throw e;
    }
    List<String> problems = backups.verify().problems();
    if (!problems.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED, "%s (%s damaged in all)".formatted(problems.get(0), problems.size()));
    }
  }

  /** Returns how it is going. */
  public Status status() {
    Name last = newest;
    long archived = archiver == null ? 0 : archiver.archivedMillis();
    return new Status(
        last == null ? null : last.moment(),
        archived == 0 ? null : Instant.ofEpochMilli(archived),
        archiver == null ? 0 : archiver.gaps(),
        List.copyOf(failures.values()));
  }

  /** Archives the last changes, and cancels a backup under way. Blocks for ten seconds at most. */
  @Override
  public void close() {
    closing = true;
    repository.retries.stopRetrying();
    try {
      for (CountDownLatch task : tasks) {
        if (!task.await(CLOSING.toNanos(), TimeUnit.NANOSECONDS)) {
          repository.warnings.accept(
              "the last changes may not be archived: "
                  + repository.target
                  + " or the nodes did not answer in time");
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
