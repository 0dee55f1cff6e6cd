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
 * Which backups and segments there are and how they join, by their names alone. Immutable.
 *
 * @param place where they are, for messages
 * @param backups oldest first
 */
record Timelines(String place, List<Name> backups, List<Run> runs) {

  /**
   * Segments of one timeline that leave no gap, in the order in which they begin. They may overlap:
   * while leaders change, two nodes can archive the same changes.
   */
  record Run(String timeline, long from, long until, List<Name> segments) {
    /** Returns whether this can carry a backup forward. */
    boolean reaches(Name backup) {
      return backup.timeline().equals(timeline)
          && from <= backup.until()
          && backup.until() <= until;
    }
  }

  static Timelines of(Repository repository) {
    List<Name> backups = repository.backups();
    List<Name> segments = new ArrayList<>(repository.segments());
    segments.sort(
        Comparator.comparing(Name::timeline)
            .thenComparingLong(Name::from)
            .thenComparing(Name.BY_END.reversed()));
    List<Run> runs = new ArrayList<>();
    int end = 0;
    while (end < segments.size()) {
      int begin = end;
      Name first = segments.get(end++);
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

  /** Returns this, unless there is no backup at all. */
  Timelines nonEmpty() {
    if (backups.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND, "there is no backup in " + place + "; check the location");
    }
    return this;
  }

  private Optional<Run> runOf(Name backup) {
    return runs.stream().filter(run -> run.reaches(backup)).findFirst();
  }

  private Instant reach(Name backup) {
    return Instant.ofEpochMilli(runOf(backup).map(Run::until).orElse(backup.until()));
  }

  List<Backups.Window> windows() {
    List<Backups.Window> windows = new ArrayList<>();
    Map<String, Instant> ends = new HashMap<>();
    for (Name backup : backups) {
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

  /** Returns whether a time is so far ahead of now that one of the two clocks must be wrong. */
  static boolean isFuture(long millis, Clock clock) {
    return millis - clock.wallMillis() > Duration.ofMinutes(5).toMillis();
  }

  /**
   * Returns the backups from which a moment is reached, newest first; NOT_FOUND if there is none.
   */
  List<Name> basesOf(Instant moment) {
    List<Name> bases =
        nonEmpty().backups.stream()
            .filter(backup -> !backup.moment().isAfter(moment) && !reach(backup).isBefore(moment))
            .sorted(Name.BY_END.reversed())
            .toList();
    if (bases.isEmpty()) {
      List<Backups.Window> all = windows();
      int next = (int) all.stream().filter(window -> window.last().isBefore(moment)).count();
      String nearest =
          all.subList(Math.max(0, next - 1), Math.min(all.size(), next + 1)).stream()
              .map(Object::toString)
              .collect(Collectors.joining(", or "));
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "the backups in %s do not cover %s (nearest: %s)".formatted(place, moment, nearest));
    }
    return bases;
  }

  /**
   * Returns the segments that lead from a backup to a millisecond; each ends later than the last.
   */
  List<Name> path(Name backup, long millis) {
    List<Name> path = new ArrayList<>();
    long reached = backup.until();
    for (Name segment : runOf(backup).map(Run::segments).orElse(List.of())) {
      if (reached < millis && segment.until() > reached) {
        path.add(segment);
        reached = segment.until();
      }
    }
    return path;
  }
}
