package dev.quoin.kv.backup;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Deletes what a {@link Retention} does not keep. Manifests are deleted before their parts, so
 * every listed backup remains restorable if pruning is interrupted. Files with unrecognized names
 * are ignored.
 */
final class Pruner {
  /** Unreferenced parts are kept this long, because a running backup may own them. */
  private static final Duration ORPHAN_AGE = Duration.ofDays(2);

  private final Repository repository;
  private final Retention retention;
  private final boolean deletes;
  private long files;
  private long bytes;

  Pruner(Repository repository, Retention retention, boolean deletes) {
    this.repository = repository;
    this.retention = retention;
    this.deletes = deletes;
  }

  /** Deletes only the files that failed backups have left. */
  static void sweep(Repository repository) {
    new Pruner(repository, new Retention(0, 0, 0, 0, Duration.ZERO), true)
        .removeData(List.of(), Set.of());
  }

  Backups.Pruned run() {
    Inspection found = new Inspection(repository);
    Set<ManifestName> restoring;
    PrunePlan plan;
    do {
      restoring = restoring();
      plan = PrunePlan.of(repository, retention, restoring, found);
    } while (!restoring.containsAll(restoring()));
    if (found.damage() > 0) {
      repository.warnings.accept(
          "%s files in %s are damaged, so pruning keeps what can replace them; verify the backups"
              .formatted(found.damage(), repository.target));
      if (deletes) {
        found.publish();
      }
    }
    Backups.Pruned pruned = execute(plan, restoring);
    if (pruned.files() == 0) {
      plan.all().nonEmpty();
    }
    return pruned;
  }

  private long abandonedBefore() {
    return repository.platform.clock().wallMillis() - ORPHAN_AGE.toMillis();
  }

  /** Returns the backups that running restores use. */
  private Set<ManifestName> restoring() {
    return repository.pinned(Repository.RESTORE_PIN, abandonedBefore()).stream()
        .map(Manifest::name)
        .collect(Collectors.toSet());
  }

  private Backups.Pruned execute(PrunePlan plan, Set<ManifestName> restoring) {
    Timelines timelines = plan.all();
    List<ManifestName> oldBackups = plan.oldBackups();
    Set<String> released = new HashSet<>();
    oldBackups.forEach(name ->
        repository
            .intactBackup(name)
            .ifPresent(old -> old.parts().forEach(part -> released.add(part.name()))));
    remove(
        Repository.BACKUPS,
        file -> ManifestName.parse(file).filter(oldBackups::contains).isPresent());
    // A restore that has just begun holds its backup's manifest, but has yet to read the segments.
    Set<ManifestName> oldSegments =
        restoring.containsAll(restoring()) ? plan.oldSegments() : Set.of();
    Set<ManifestName> segments = new HashSet<>(timelines.segments());
    remove(
        Repository.LOG,
        file ->
            ManifestName.parse(Repository.withoutMarker(file))
                .filter(name ->
                    oldSegments.contains(name)
                        || (file.endsWith(Repository.DAMAGED)
                            && !segments.contains(name)
                            && name.until() < timelines.end()))
                .isPresent());
    removeData(oldBackups, released);

    // An open segment is named after the end of the archive, however long ago that was.
    long abandoned = Math.min(abandonedBefore(), timelines.end() - ORPHAN_AGE.toMillis());
    // The name of a part contains the start time of its segment.
    Set<Long> keptStarts =
        segments.stream()
            .filter(name -> !oldSegments.contains(name))
            .map(ManifestName::from)
            .collect(Collectors.toSet());
    Set<Long> removedStarts =
        oldSegments.stream().map(ManifestName::from).collect(Collectors.toSet());
    remove(
        Repository.CHANGES,
        file ->
            ManifestName.originOf(file)
                .filter(from ->
                    !keptStarts.contains(from)
                        && (removedStarts.contains(from) || from < abandoned))
                .isPresent());
    removeSupplements(oldBackups, oldSegments, abandoned);

    return new Backups.Pruned(oldBackups.stream().map(ManifestName::moment).toList(), files, bytes);
  }

  /** Also removes old files without a manifest, which the pruning of an earlier release leaves. */
  private void removeSupplements(
      List<ManifestName> oldBackups, Set<ManifestName> oldSegments, long abandoned) {
    Set<SupplementFile> released = new HashSet<>();
    oldBackups.forEach(name -> released.add(SupplementFile.ofBackup(name)));
    oldSegments.forEach(name -> released.add(SupplementFile.ofSegment(name)));

    Set<SupplementFile> needed = new HashSet<>();
    repository.backups().stream()
        .filter(name -> !oldBackups.contains(name))
        .forEach(name -> needed.add(SupplementFile.ofBackup(name)));
    repository.segments().stream()
        .filter(name -> !oldSegments.contains(name))
        .forEach(name -> needed.add(SupplementFile.ofSegment(name)));

    remove(
        SupplementFile.FOLDER,
        name -> {
          SupplementFile file = new SupplementFile(name);
          return !needed.contains(file) && (released.contains(file) || file.isOlderThan(abandoned));
        });
  }

  /** Removes the parts that no other backup needs, if they are released or abandoned. */
  private void removeData(List<ManifestName> oldBackups, Set<String> released) {
    long abandoned = abandonedBefore();
    // Backups in progress, or completed since the plan, may share parts with the deleted ones.
    Set<String> needed = new HashSet<>();
    Consumer<Manifest> keep = manifest -> manifest.parts().forEach(part -> needed.add(part.name()));
    repository.pinned(Repository.PIN, abandoned).forEach(keep);
    List<ManifestName> unreadable = new ArrayList<>();
    repository.backups().stream()
        .filter(name -> !oldBackups.contains(name))
        .forEach(name ->
            repository.intactBackup(name).ifPresentOrElse(keep, () -> unreadable.add(name)));
    // A manifest may become readable again, and can then need any older part.
    long unknownUntil =
        unreadable.stream().mapToLong(ManifestName::until).max().orElse(Long.MIN_VALUE);
    remove(
        Repository.DATA,
        file -> {
          String part = Repository.withoutMarker(file);
          return !needed.contains(part)
              && ManifestName.originOf(file)
                  .filter(
                      from -> from > unknownUntil && (from < abandoned || released.contains(part)))
                  .isPresent();
        });
  }

  private void remove(String folder, Predicate<String> which) {
    repository
        .list(folder)
        .forEach((file, length) -> {
          if (which.test(file)) {
            if (deletes) {
              repository.delete(folder, file);
            }
            files++;
            bytes += length;
          }
        });
  }
}
