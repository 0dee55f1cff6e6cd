package dev.quoin.kv.backup;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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

  Backups.Pruned run() {
    Timelines timelines = Timelines.of(repository).nonEmpty();
    long latest =
        Math.min(timelines.latest().toEpochMilli(), repository.platform.clock().wallMillis());
    Set<ManifestName> kept = new HashSet<>();
    // Backups dated in the future by a wrong clock must not displace current ones.
    timelines.backups().stream()
        .collect(
            Collectors.partitioningBy(
                name -> Timelines.isFuture(name.until(), repository.platform.clock())))
        .values()
        .forEach(some -> kept.addAll(retention.select(some)));
    Set<ManifestName> oldSegments = new HashSet<>();
    timelines
        .runs()
        .forEach(
            run ->
                oldSegments.addAll(
                    expired(run, timelines.backups(), latest - retention.log().toMillis(), kept)));
    List<ManifestName> oldBackups =
        timelines.backups().stream().filter(name -> !kept.contains(name)).toList();

    Set<String> needed = partsOf(kept);
    Set<String> released = new HashSet<>();
    oldBackups.forEach(
        name ->
            repository
                .intactBackup(name)
                .ifPresent(old -> old.parts().forEach(part -> released.add(part.name()))));
    remove(
        Repository.BACKUPS,
        file -> ManifestName.parse(file).filter(oldBackups::contains).isPresent());
    remove(
        Repository.LOG, file -> ManifestName.parse(file).filter(oldSegments::contains).isPresent());

    // Backups in progress, or completed since the listing, may share parts with the deleted ones.
    long abandoned = latest - ORPHAN_AGE.toMillis();
    repository
        .pinned(abandoned)
        .forEach(pinned -> pinned.parts().forEach(part -> needed.add(part.name())));
    needed.addAll(
        partsOf(
            repository.backups().stream()
                .filter(name -> !timelines.backups().contains(name))
                .toList()));

    remove(
        Repository.DATA,
        file ->
            !needed.contains(partOf(file))
                && (released.contains(partOf(file))
                    || ManifestName.originOf(file).filter(from -> from < abandoned).isPresent()));

    // The name of a part contains the start time of its segment.
    Set<Long> keptStarts =
        timelines.runs().stream()
            .flatMap(run -> run.segments().stream())
            .filter(name -> !oldSegments.contains(name))
            .map(ManifestName::from)
            .collect(Collectors.toSet());
    Set<Long> removedStarts =
        oldSegments.stream().map(ManifestName::from).collect(Collectors.toSet());
    remove(
        Repository.CHANGES,
        file ->
            ManifestName.originOf(file)
                .filter(
                    from ->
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

  /** Returns a run's expired segments, and adds the base backup of the others to {@code kept}. */
  private static List<ManifestName> expired(
      Timelines.Run run, List<ManifestName> backups, long horizon, Set<ManifestName> kept) {
    List<ManifestName> bases = backups.stream().filter(run::reaches).toList();
    ManifestName newest = backups.get(backups.size() - 1);
    // The archive may lag behind a backup that has just finished.
    boolean mayGrow =
        run.timeline().equals(newest.timeline())
            && run.until() >= newest.from() - BackupSchedule.MAX_LOG_INTERVAL.toMillis();
    if (run.until() < horizon && !mayGrow) {
      return run.segments();
    } else if (bases.isEmpty()) {
      return List.of();
    }
    ManifestName base =
        bases.stream()
            .filter(name -> name.until() <= horizon)
            .max(ManifestName.BY_END)
            .orElse(bases.get(0));
    kept.add(base);
    return run.segments().stream().filter(segment -> segment.until() < base.until()).toList();
  }

  /** Strips the damage marker's suffix, so that a marker is kept or deleted along with its part. */
  private static String partOf(String file) {
    return file.replace(Repository.DAMAGED, "");
  }

  private Set<String> partsOf(Collection<ManifestName> backups) {
    Set<String> parts = new HashSet<>();
    for (ManifestName name : backups) {
      repository
          .intactBackup(name)
          .orElseThrow(
              () ->
                  repository.damaged(
                      Repository.BACKUPS,
                      name.file(),
                      "and its copy are both unreadable; remove both before pruning"))
          .parts()
          .forEach(part -> parts.add(part.name()));
    }
    return parts;
  }

  private void remove(String folder, Predicate<String> which) {
    repository
        .list(folder)
        .forEach(
            (file, length) -> {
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
