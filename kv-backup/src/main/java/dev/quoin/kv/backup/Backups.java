package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.spi.backup.BackupTargetFactory;
import dev.quoin.kv.spi.runtime.Platform;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The backups of one store in one place, with the archive of its changes. Thread-safe; every method
 * blocks. What fails for a passing reason is logged and retried for some seconds, and then thrown
 * as a {@link KvException}.
 */
public final class Backups implements AutoCloseable {
  private static final Pattern URI = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]+):/.*");

  /** Moments that can be restored: from the first to the last, both included. */
  public record Window(Instant first, Instant last) {
    @Override
    public String toString() {
      return first.equals(last) ? first.toString() : first + " to " + last;
    }
  }

  /**
   * What {@link #verify} has read.
   *
   * @param problems one sentence for each file that is missing or damaged, and what needs it
   */
  public record Verified(int backups, long files, long bytes, List<String> problems) {}

  /** What {@link #prune} removes: these backups, and so many files with so many bytes in all. */
  public record Pruned(List<Instant> backups, long files, long bytes) {}

  private final Repository repository;

  private Backups(Repository repository) {
    this.repository = repository;
  }

  /** Opens a directory, which the first backup creates. */
  public static Backups open(Path directory) {
    Platform platform = Platform.system();
    return open(new DirectoryTarget(platform.files(), directory), platform);
  }

  /**
   * Opens a directory, or a URI such as {@code s3://bucket/prefix} with the variables of this
   * process.
   */
  public static Backups open(String location) {
    return open(target(location, System.getenv(), Platform.system()), Platform.system());
  }

  /** Opens a target, and closes it when this is closed. */
  public static Backups open(BackupTarget target, Platform platform) {
    System.Logger log = System.getLogger(Backups.class.getName());
    return open(target, platform, warning -> log.log(System.Logger.Level.WARNING, warning));
  }

  /**
   * As {@link #open(BackupTarget, Platform)}; retries and skipped files are told to {@code
   * warnings}.
   */
  public static Backups open(BackupTarget target, Platform platform, Consumer<String> warnings) {
    return new Backups(new Repository(target, platform, warnings));
  }

  /**
   * Returns the target of a directory or a URI, without touching it.
   *
   * @param environment the variables in which a target finds its credentials
   */
  public static BackupTarget target(
      String location, Map<String, String> environment, Platform platform) {
    Matcher uri = URI.matcher(location);
    if (uri.matches()) {
      for (BackupTargetFactory factory : ServiceLoader.load(BackupTargetFactory.class)) {
        if (factory.scheme().equalsIgnoreCase(uri.group(1))) {
          return factory.open(location, environment, platform);
        }
      }
    } else if (location.startsWith("~")) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "backup location: " + location + " (expected: the whole path; only a shell expands ~)");
    } else if (!location.isBlank()) {
      return new DirectoryTarget(platform.files(), Path.of(location));
    }
    throw KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "backup location: %s (expected: a directory, or s3://BUCKET/PREFIX with kv-backup-s3 on the class path)"
            .formatted(location.isBlank() ? "empty" : "scheme " + uri.group(1)));
  }

  Repository repository() {
    return repository;
  }

  /**
   * Returns the backups, oldest first. One whose manifest is unreadable is left out with a warning.
   */
  public List<BackupInfo> list() {
    return repository.backups().stream()
        .flatMap(name -> repository.intactBackup(name).stream())
        .map(Manifest::info)
        .toList();
  }

  /** Returns the moments that can be restored, oldest first. */
  public List<Window> windows() {
    return Timelines.of(repository).windows();
  }

  /**
   * Reads every file that a backup or the archive needs, and checks every checksum. Damaged files
   * are marked, so that the next backup does not share them.
   *
   * @throws KvException NOT_FOUND if there is no backup
   */
  public Verified verify() {
    return new Verification(repository).run();
  }

  /** Removes what a retention does not keep. The newest backup always stays. */
  public Pruned prune(Retention retention) {
    return new Pruning(repository, retention, true).run();
  }

  /** Returns what {@link #prune} would remove. */
  public Pruned prunable(Retention retention) {
    return new Pruning(repository, retention, false).run();
  }

  /** Returns the latest moment that can be restored, as {@link #at}. */
  public Restore latest() {
    Timelines timelines = Timelines.of(repository);
    Instant latest = timelines.latest();
    if (Timelines.isFuture(latest.toEpochMilli(), repository.platform.clock())) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the latest moment, %s, is in the future, so a clock was wrong and it may not be the latest; name one of the listed moments"
              .formatted(latest));
    }
    timelines.runs().stream()
        .filter(run -> run.until() > latest.toEpochMilli())
        .forEach(
            run ->
                repository.warnings.accept(
                    "changes are archived until %s, but those right after %s are missing, so nothing later can be restored"
                        .formatted(Instant.ofEpochMilli(run.until()), latest)));
    return Restore.plan(repository, timelines, latest);
  }

  /**
   * Returns the store as it was at the end of a millisecond, to be restored while this is open.
   *
   * @throws KvException NOT_FOUND, with the nearest moments, if that is in none of the {@link
   *     #windows}
   */
  public Restore at(Instant moment) {
    return Restore.plan(repository, Timelines.of(repository), moment);
  }

  /** Cancels what is under way, and closes the target. May be called twice. */
  @Override
  public void close() {
    repository.close();
  }
}
