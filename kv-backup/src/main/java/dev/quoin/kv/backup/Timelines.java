package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The backups (oldest first) and archive segments in a target and how they connect, derived from
 * their file names alone. Immutable. The location is used only in messages.
 */
record Timelines(String location, List<ManifestName> backups, List<Run> runs) {

  /**
   * A gap-free sequence of segments of one timeline, ordered by start time. Segments may overlap,
   * because two nodes can archive the same changes during a leader change.
   */
  record Run(String timeline, long from, long until, List<ManifestName> segments) {
    /** Returns whether this run covers the backup's moment, and so can roll the backup forward. */
    boolean reaches(ManifestName backup) {
      return backup.timeline().equals(timeline)
          && from <= backup.until()
          && backup.until() <= until;
    }
  }

  static Timelines of(Repository repository) {
    return of(repository, repository.backups(), repository.segments());
  }

  static Timelines of(
      Repository repository, List<ManifestName> backups, List<ManifestName> archive) {
    List<ManifestName> segments = new ArrayList<>(archive);
    segments.sort(
        Comparator.comparing(ManifestName::timeline)
            .thenComparingLong(ManifestName::from)
            .thenComparing(ManifestName.BY_END.reversed()));
    List<Run> runs = new ArrayList<>();
    int end = 0;
    while (end < segments.size()) {
      int begin = end;
      ManifestName first = segments.get(end++);
      long until = first.until();
      while (end < segments.size()
          && segments.get(end).timeline().equals(first.timeline())
          && segments.get(end).from() <= until) {
        until = Math.max(until, segments.get(end++).until());
      }
      runs.add(new Run(first.timeline(), first.from(), until, segments.subList(begin, end)));
    }
    return new Timelines(repository.target.toString(), backups, runs);
  }

  /** Returns this object, or throws NOT_FOUND if there are no backups. */
  Timelines nonEmpty() {
    if (backups.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND, "there is no backup in " + location + "; check the location");
    }
    return this;
  }

  Timelines only(String timeline) {
    return new Timelines(
        location,
        backups.stream().filter(name -> name.timeline().equals(timeline)).toList(),
        runs.stream().filter(run -> run.timeline().equals(timeline)).toList());
  }

  Optional<ManifestName> newest() {
    return backups.stream().max(ManifestName.BY_END);
  }

  List<ManifestName> segments() {
    return runs.stream().flatMap(run -> run.segments().stream()).toList();
  }

  /** Returns the latest restorable moment in epoch milliseconds, or 0 if there is none. */
  long end() {
    return backups.isEmpty() ? 0 : latest().toEpochMilli();
  }

  Optional<Run> runOf(ManifestName backup) {
    return runs.stream().filter(run -> run.reaches(backup)).findFirst();
  }

  private Instant reach(ManifestName backup) {
    return Instant.ofEpochMilli(runOf(backup).map(Run::until).orElse(backup.until()));
  }

  List<Backups.Window> windows() {
    List<Backups.Window> windows = new ArrayList<>();
    Map<String, Instant> ends = new HashMap<>();
    for (ManifestName backup : backups) {
      if (!reach(backup).equals(ends.put(backup.timeline(), reach(backup)))) {
        windows.add(new Backups.Window(backup.moment(), reach(backup)));
      }
    }
    return windows;
  }

  Instant latest() {
    return nonEmpty().backups.stream()
        .map(this::reach)
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  /** Returns whether a timestamp is so far in the future that a clock must have been wrong. */
  static boolean isFuture(long millis, Clock clock) {
    return millis - clock.wallMillis() > Duration.ofMinutes(5).toMillis();
  }

  /** Returns the backups from which a moment can be restored, newest first. */
  List<ManifestName> basesOf(Instant moment) {
    return backups.stream()
        .filter(backup -> !backup.moment().isAfter(moment) && !reach(backup).isBefore(moment))
        .sorted(ManifestName.BY_END.reversed())
        .toList();
  }

  /** Describes the windows before and after a moment. */
  String nearest(Instant moment) {
    List<Backups.Window> all = windows();
    int next = (int) all.stream().filter(window -> window.last().isBefore(moment)).count();
    return all.subList(Math.max(0, next - 1), Math.min(all.size(), next + 1)).stream()
        .map(Object::toString)
        .collect(Collectors.joining(", or "));
  }

  /** Returns the segments that roll a backup forward to {@code millis}, ordered by end time. */
  List<ManifestName> path(ManifestName backup, long millis) {
    List<ManifestName> path = new ArrayList<>();
    long reached = backup.until();
    for (ManifestName segment : runOf(backup).map(Run::segments).orElse(List.of())) {
      if (reached < millis && segment.until() > reached) {
        path.add(segment);
        reached = segment.until();
      }
    }
    return path;
  }
}
