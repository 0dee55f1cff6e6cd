package dev.quoin.kv.backup;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Removes what a retention does not keep. Manifests go before their parts, so that whatever is
 * listed can be restored wherever this is cut off. Files with other names than ours are left alone.
 */
final class Pruning {
  /** Parts that no manifest names may be those of a backup under way, unless they are this old. */
  private static final Duration ABANDONED = Duration.ofDays(2);

  private final Repository repository;
  private final Retention retention;
  private final boolean removes;
  private long files;
  private long bytes;

  Pruning(Repository repository, Retention retention, boolean removes) {
    this.repository = repository;
    this.retention = retention;
    this.removes = removes;
  }

  Backups.Pruned run() {
    Timelines timelines = Timelines.of(repository).nonEmpty();
    long latest =
        Math.min(timelines.latest().toEpochMilli(), repository.platform.clock().wallMillis());
    Set<Name> kept = new HashSet<>();
    // Backups that a wrong clock has dated ahead must not push out those of the present.
    timelines.backups().stream()
        .collect(
            Collectors.partitioningBy(
                name -> Timelines.isFuture(name.until(), repository.platform.clock())))
        .values()
        .forEach(some -> kept.addAll(retention.select(some)));
    Set<Name> oldSegments = new HashSet<>();
    timelines
        .runs()
        .forEach(
            run ->
                oldSegments.addAll(
                    expired(run, timelines.backups(), latest - retention.log().toMillis(), kept)));
    List<Name> oldBackups =
        timelines.backups().stream().filter(name -> !kept.contains(name)).toList();

    Set<String> needed = partsOf(kept);
    Set<String> released = new HashSet<>();
    oldBackups.forEach(
        name ->
            repository
                .intactBackup(name)
                .ifPresent(old -> old.parts().forEach(part -> released.add(part.name()))));
    remove(Repository.BACKUPS, file -> Name.parse(file).filter(oldBackups::contains).isPresent());
    remove(Repository.LOG, file -> Name.parse(file).filter(oldSegments::contains).isPresent());

    // Backups that are under way, or have ended meanwhile, may share parts with those that went.
    long abandoned = latest - ABANDONED.toMillis();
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
                    || Name.originOf(file).filter(from -> from < abandoned).isPresent()));

    // The parts of a segment carry its beginning in their names.
    Set<Long> stays =
        timelines.runs().stream()
            .flatMap(run -> run.segments().stream())
            .filter(name -> !oldSegments.contains(name))
            .map(Name::from)
            .collect(Collectors.toSet());
    Set<Long> went = oldSegments.stream().map(Name::from).collect(Collectors.toSet());
    remove(
        Repository.CHANGES,
        file ->
            Name.originOf(file)
                .filter(from -> !stays.contains(from) && (went.contains(from) || from < abandoned))
                .isPresent());
    return new Backups.Pruned(oldBackups.stream().map(Name::moment).toList(), files, bytes);
  }

  /** Returns the segments of a run that may go, and keeps the backup that the others build on. */
  private static List<Name> expired(
      Timelines.Run run, List<Name> backups, long horizon, Set<Name> kept) {
    List<Name> bases = backups.stream().filter(run::reaches).toList();
    Name newest = backups.get(backups.size() - 1);
    // The archive is some seconds behind a backup that has just ended.
    boolean mayGrow =
        run.timeline().equals(newest.timeline())
            && run.until() >= newest.from() - BackupSchedule.LONGEST_INTERVAL.toMillis();
    if (run.until() < horizon && !mayGrow) {
      return run.segments();
    } else if (bases.isEmpty()) {
      return List.of();
    }
    Name base =
        bases.stream()
            .filter(name -> name.until() <= horizon)
            .max(Name.BY_END)
            .orElse(bases.get(0));
    kept.add(base);
    return run.segments().stream().filter(segment -> segment.until() < base.until()).toList();
  }

  /** The mark of a damaged part stays and goes with it. */
  private static String partOf(String file) {
    return file.replace(Repository.DAMAGED, "");
  }

  private Set<String> partsOf(Collection<Name> backups) {
    Set<String> parts = new HashSet<>();
    for (Name name : backups) {
      repository
          .intactBackup(name)
          .orElseThrow(
              () ->
                  repository.damaged(
                      Repository.BACKUPS,
                      name.file(),
                      "cannot be read, nor can its copy; remove both before pruning"))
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
                if (removes) {
                  repository.delete(folder, file);
                }
                files++;
                bytes += length;
              }
            });
  }
}
