package dev.quoin.kv.backup;

import dev.quoin.kv.spi.runtime.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The backups and segments that a {@link Retention} lets go. The rules apply twice: to the intact
 * files, so that damaged ones never displace them, and to all files, because a damaged backup still
 * restores most keys. Immutable.
 */
record PrunePlan(Timelines all, Set<ManifestName> kept, Set<ManifestName> oldSegments) {
  /** Makes a plan, after reading the files that take the place of those that it deletes. */
  static PrunePlan of(
      Repository repository, Retention retention, Set<ManifestName> restoring, Inspection found) {
    while (true) {
      Coverage coverage = Coverage.of(repository, found, keyspace -> true);
      PrunePlan plan =
          new PrunePlan(coverage.all(), new HashSet<>(), new HashSet<>(coverage.all().segments()));
      plan.keep(coverage.all(), retention, repository.platform.clock());
      plan.keep(coverage.intact(), retention, repository.platform.clock());
      restoring.forEach(plan::keepWithArchive);
      plan.keepNewestOfEachStore(coverage.intact(), repository);
      int known = found.damage();
      coverage
          .intact()
          .backups()
          .forEach(backup -> plan.readSubstitute(backup, coverage.intact(), repository, found));
      if (found.damage() == known) {
        return plan;
      }
    }
  }

  List<ManifestName> oldBackups() {
    return all.backups().stream().filter(name -> !kept.contains(name)).toList();
  }

  private void keep(Timelines timelines, Retention retention, Clock clock) {
    if (timelines.backups().isEmpty()) {
      oldSegments.clear();
      return;
    }
    // Backups dated in the future by a wrong clock must not displace current ones.
    timelines.backups().stream()
        .collect(Collectors.partitioningBy(name -> Timelines.isFuture(name.until(), clock)))
        .values()
        .forEach(some -> kept.addAll(retention.select(some)));
    long horizon = Math.min(timelines.end(), clock.wallMillis()) - retention.log().toMillis();
    for (Timelines.Run run : timelines.runs()) {
      Set<ManifestName> expired = new HashSet<>(expired(run, timelines.backups(), horizon, kept));
      run.segments().stream().filter(name -> !expired.contains(name)).forEach(oldSegments::remove);
    }
    // Nothing else restores the moment of a backup in a gap of the archive.
    timelines.backups().stream()
        .filter(name ->
            name.until() >= horizon
                && timelines.runOf(name).isEmpty()
                && !all.only(name.timeline()).runs().isEmpty())
        .forEach(kept::add);
  }

  /** Two stores can share a location by mistake, if their first backups ended at the same time. */
  private void keepNewestOfEachStore(Timelines intact, Repository repository) {
    Map<String, ManifestName> newest = new HashMap<>();
    for (ManifestName name : intact.backups()) {
      repository.intactBackup(name).ifPresent(found -> newest.put(found.layout().store(), name));
    }
    kept.addAll(newest.values());
  }

  private void keepWithArchive(ManifestName backup) {
    kept.add(backup);
    oldSegments.removeIf(
        name -> name.timeline().equals(backup.timeline()) && name.until() >= backup.until());
  }

  /** Returns a run's expired segments, and adds the base backup of the others to {@code kept}. */
  private static List<ManifestName> expired(
      Timelines.Run run, List<ManifestName> backups, long horizon, Set<ManifestName> kept) {
    List<ManifestName> bases = backups.stream().filter(run::reaches).toList();
    ManifestName newest = backups.getLast();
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

  /**
   * If a backup or the archive after it is to be deleted, reads the files that restores need
   * instead.
   */
  private void readSubstitute(
      ManifestName backup, Timelines intact, Repository repository, Inspection found) {
    if (keepsWithArchive(backup, intact)) {
      return;
    }
    Optional<ManifestName> earlier =
        intact.only(backup.timeline()).basesOf(backup.moment()).stream()
            .filter(name -> keepsWithArchive(name, intact))
            .findFirst();
    earlier.ifPresent(
        name -> found.readSegments(intact.path(name, backup.until()), (segment, manifest) -> {}));
    Set<Manifest.Part> shared = new HashSet<>(requiredParts(backup, repository));
    earlier
        .or(() ->
            intact.backups().stream()
                .filter(
                    name -> kept.contains(name) && ManifestName.BY_END.compare(name, backup) > 0)
                .findFirst())
        .ifPresent(name ->
            found.readParts(
                requiredParts(name, repository).stream()
                    .filter(part -> !shared.contains(part))
                    .toList()));
  }

  private boolean keepsWithArchive(ManifestName backup, Timelines intact) {
    return kept.contains(backup)
        && intact.path(backup, backup.until() + 1).stream().noneMatch(oldSegments::contains);
  }

  private static List<Manifest.Part> requiredParts(ManifestName backup, Repository repository) {
    return repository
        .intactBackup(backup)
        .map(manifest -> manifest.requiredParts(keyspace -> true))
        .orElse(List.of());
  }
}
