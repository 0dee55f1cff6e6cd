package dev.quoin.kv.backup;

import dev.quoin.kv.core.export.Layout;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the last restorable moment of a dropped keyspace, to suggest it in an error message. */
record DroppedKeyspace(Repository repository, String name) {
  /** Limits the search for a keyspace that is in no backup, since its name may be a typo. */
  private static final int RECENT_SEGMENTS = 1_000;

  /**
   * Returns the end of an error message, which may be empty. An application may have created the
   * keyspace again after a mistaken drop, so the message also names the drop before the last.
   */
  String describeDrops(long before) {
    Optional<Instant> last = lastMoment(before);
    return last.map(moment -> "; the last moment before it was dropped is " + moment).orElse("")
        + last.flatMap(moment -> creation(moment.toEpochMilli()))
            .flatMap(this::lastMoment)
            .map(
                moment ->
                    "; it had been created again after an earlier drop, and the last moment before that drop is "
                        + moment)
            .orElse("");
  }

  /** Returns when the keyspace that existed at a moment was created, if the archive covers that. */
  private Optional<Long> creation(long millis) {
    return Timelines.of(repository).runs().stream()
        .flatMap(run -> run.segments().stream())
        .filter(segment -> segment.from() <= millis && millis <= segment.until())
        .flatMap(this::lifetimes)
        .filter(each -> each.createdMillis() <= millis && millis < each.droppedMillis())
        .map(Layout.Lifetime::createdMillis)
        .findFirst();
  }

  Optional<Instant> lastMoment(long before) {
    Timelines timelines = Timelines.of(repository);
    return timelines.backups().stream()
        .filter(backup -> backup.until() < before)
        .sorted(ManifestName.BY_END.reversed())
        .filter(this::isIn)
        .findFirst()
        .map(backup -> bisect(backup, timelines.path(backup, before), before))
        .or(
            () ->
                timelines.runs().stream()
                    .flatMap(run -> run.segments().stream())
                    .filter(segment -> segment.from() < before)
                    .sorted(ManifestName.BY_END.reversed())
                    .limit(RECENT_SEGMENTS)
                    .flatMap(segment -> lastIn(segment, before).stream())
                    .findFirst())
        .map(Instant::ofEpochMilli);
  }

  private boolean isIn(ManifestName backup) {
    return repository
        .intactBackup(backup)
        .filter(manifest -> manifest.layout().routes().containsKey(name))
        .isPresent();
  }

  private long bisect(ManifestName backup, List<ManifestName> segments, long before) {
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

  private Optional<Long> lastIn(ManifestName segment, long before) {
    return lifetimes(segment)
        .filter(each -> each.createdMillis() < before)
        .map(each -> Math.min(segment.until(), each.droppedMillis() - 1))
        .max(Comparator.naturalOrder());
  }

  private Stream<Layout.Lifetime> lifetimes(ManifestName segment) {
    return Repository.unlessDamaged(() -> repository.segment(segment), repository.warnings).stream()
        .flatMap(manifest -> manifest.layout().keyspaces().stream())
        .filter(each -> each.route().name().equals(name));
  }
}
