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
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The backups and the change archive of one store in one location, such as a directory or an S3
 * bucket. Thread-safe; every method blocks. Transient failures are logged and retried for a few
 * seconds before they are thrown as a {@link KvException}.
 */
public final class Backups implements AutoCloseable {
  private static final Pattern URI = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]+):/.*");

  /** A range of time, inclusive at both ends, in which every moment can be restored. */
  public record Window(Instant first, Instant last) {
    @Override
    public String toString() {
      return first.equals(last) ? first.toString() : first + " to " + last;
    }
  }

  /**
   * The result of {@link #verify}.
   *
   * @param backups the number of backups checked
   * @param files the number of files checked
   * @param bytes the total size of the intact files
   * @param problems a description of each missing or damaged file, and of what depends on it
   */
  public record Verified(int backups, long files, long bytes, List<String> problems) {}

  /**
   * The result of {@link #prune} or {@link #prunable}: the moments of the removed backups, and the
   * number and total size of the removed files.
   */
  public record Pruned(List<Instant> backups, long files, long bytes) {}

  private final Repository repository;

  private Backups(Repository repository) {
    this.repository = repository;
  }

  /** Opens the backups in a directory. If it does not exist, the first backup creates it. */
  public static Backups open(Path directory) {
    Platform platform = Platform.system();
    return open(new DirectoryTarget(platform.files(), directory), platform);
  }

  /**
   * Opens the backups in a directory or at a URI such as {@code s3://bucket/prefix}. Credentials
   * come from the environment variables of this process.
   */
  public static Backups open(String location) {
    return open(target(location, System.getenv(), Platform.system()), Platform.system());
  }

  /** Opens the backups in {@code target}, which is closed when the result is closed. */
  public static Backups open(BackupTarget target, Platform platform) {
    System.Logger log = System.getLogger(Backups.class.getName());
    return open(target, platform, warning -> log.log(System.Logger.Level.WARNING, warning));
  }

  /**
   * Like {@link #open(BackupTarget, Platform)}, but passes warnings, such as retries and skipped
   * files, to {@code warnings} instead of logging them.
   */
  public static Backups open(BackupTarget target, Platform platform, Consumer<String> warnings) {
    return new Backups(new Repository(target, platform, warnings));
  }

  /**
   * Returns the target for a directory or URI, without accessing that location.
   *
   * @param environment the environment variables from which the target reads its credentials
   * @throws KvException INVALID_ARGUMENT if the location is blank, starts with {@code ~}, or has an
   *     unsupported scheme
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
          "backup location "
              + location
              + " starts with ~, which only a shell expands; use the full path");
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

  /** Returns the backups, oldest first, skipping with a warning any that are unreadable. */
  public List<BackupInfo> list() {
    return repository.backups().stream()
        .flatMap(name -> repository.intactBackup(name).stream())
        .map(Manifest::info)
        .toList();
  }

  /**
   * Returns the time ranges that can be restored, oldest first. Damage inside a file counts once
   * {@link #verify}, a restore or pruning has found it.
   */
  public List<Window> windows() {
    return Coverage.of(repository).intact().windows();
  }

  /**
   * Reads every file that a backup or the archive needs, and verifies its checksum. Damaged files
   * are marked so that later backups do not reuse them.
   *
   * @throws KvException NOT_FOUND if there are no backups
   */
  public Verified verify() {
    return new Verifier(repository).run();
  }

  /**
   * Deletes the backups and archived changes that {@code retention} does not keep. The newest
   * backup is always kept, as is whatever a running restore uses, or replaces a damaged file.
   *
   * @throws KvException NOT_FOUND if there are no backups
   */
  public Pruned prune(Retention retention) {
    return new Pruner(repository, retention, true).run();
  }

  /** Returns what {@link #prune} would delete, without deleting anything. */
  public Pruned prunable(Retention retention) {
    return new Pruner(repository, retention, false).run();
  }

  /**
   * Like {@link #at}, for the latest moment that was backed up. If damage has made that moment
   * unrestorable, the restore fails and names the nearest intact ones.
   *
   * @throws KvException NOT_FOUND if there are no backups; INVALID_ARGUMENT if a wrong clock has
   *     dated the latest moment in the future
   */
  public Restore latest() {
    Optional<OwnerClaim> claim = OwnerClaim.current(repository);
    Timelines timelines = Timelines.of(repository);
    Instant latest = timelines.latest();
    claim.flatMap(owner -> owner.lossIn(timelines)).ifPresent(repository.warnings);
    if (Timelines.isFuture(latest.toEpochMilli(), repository.platform.clock())) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the latest restorable moment, %s, is in the future, so a clock was wrong and it may not hold the newest data; specify one of the listed moments"
              .formatted(latest));
    }
    timelines.runs().stream()
        .filter(run -> run.until() > latest.toEpochMilli())
        .forEach(run ->
            repository.warnings.accept(
                "changes are archived until %s, but those right after %s are missing, so nothing later can be restored"
                    .formatted(Instant.ofEpochMilli(run.until()), latest)));
    return Restore.plan(repository, timelines, latest);
  }

  /**
   * Prepares a restore of the store as it was at the end of the millisecond that contains {@code
   * moment}. The result is usable only while this object is open.
   *
   * @throws KvException NOT_FOUND, naming the nearest restorable moments, if {@code moment} is
   *     outside all {@link #windows}
   */
  public Restore at(Instant moment) {
    return Restore.plan(repository, Timelines.of(repository), moment);
  }

  /** Cancels operations in progress and closes the target. Idempotent. */
  @Override
  public void close() {
    repository.close();
  }
}
