package dev.quoin.kv.backup;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Looks for the last restorable moment of a keyspace, for somebody who has named a later one. */
record DroppedKeyspace(Repository repository, String name) {
  /**
   * How many segments are read for a keyspace that no backup has: its name may be a typing error.
   */
  private static final int RECENT_SEGMENTS = 1_000;

  Optional<Instant> lastMoment(long before) {
    Timelines timelines = Timelines.of(repository);
    return timelines.backups().stream()
        .filter(backup -> backup.until() < before)
        .sorted(Name.BY_END.reversed())
        .filter(this::isIn)
        .findFirst()
        .map(backup -> bisect(backup, timelines.path(backup, before), before))
        .or(
            () ->
                timelines.runs().stream()
                    .flatMap(run -> run.segments().stream())
                    .filter(segment -> segment.from() < before)
                    .sorted(Name.BY_END.reversed())
                    .limit(RECENT_SEGMENTS)
                    .flatMap(segment -> lastIn(segment, before).stream())
                    .findFirst())
        .map(Instant::ofEpochMilli);
  }

  private boolean isIn(Name backup) {
    return repository
        .intactBackup(backup)
        .filter(manifest -> manifest.layout().routes().containsKey(name))
        .isPresent();
  }

  private long bisect(Name backup, List<Name> segments, long before) {
    long last = backup.until();
    int low = 0;
    int high = segments.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      Optional<Long> found = lastIn(segments.get(middle), before);
      if (found.isPresent()) {
        last = found.get();
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return last;
  }

  private Optional<Long> lastIn(Name segment, long before) {
    return Repository.unlessDamaged(() -> repository.segment(segment), repository.warnings).stream()
        .flatMap(manifest -> manifest.layout().keyspaces().stream())
        .filter(each -> each.route().name().equals(name) && each.createdMillis() < before)
        .map(each -> Math.min(segment.until(), each.droppedMillis() - 1))
        .max(Comparator.naturalOrder());
  }
}
