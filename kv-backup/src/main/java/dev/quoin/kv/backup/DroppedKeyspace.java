package dev.quoin.kv.backup;

import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.spi.internal.Internal;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the last restorable moment before a drop of a keyspace, to suggest it in a message. A name
 * may have been dropped several times, and each keyspace that had it has a higher number than the
 * one before. The search reads only part of the archive, so it may miss some of those drops.
 */
@Internal
public final class DroppedKeyspace {
  /** Limits the search for a keyspace that is in no backup, since its name may be a typo. */
  private static final int MANY_SEGMENTS = 1_000;

  /** Limits a search that usually finds nothing. */
  private static final int FEW_SEGMENTS = 100;

  private record Sighting(long millis, Layout.Lifetime keyspace) {
    Instant moment() {
      return Instant.ofEpochMilli(millis);
    }
  }

  private final Repository repository;
  private final String name;
  private final long beforeMillis;
  private final int belowNumber;

  private DroppedKeyspace(Repository repository, String name, long beforeMillis, int belowNumber) {
    this.repository = repository;
    this.name = name;
    this.beforeMillis = beforeMillis;
    this.belowNumber = belowNumber;
  }

  /** Returns the moment before a drop, if the restore has a keyspace that was created after it. */
  public static Optional<Instant> replacedIn(Restore restore, String name) {
    int number = restore.keyspace(name).number();
    return restore.layout().keyspaces().stream()
        .filter(each -> each.route().number() == number)
        .findFirst()
        .flatMap(keyspace -> predecessor(restore.repository(), keyspace).find(FEW_SEGMENTS))
        .map(Sighting::moment);
  }

  /**
   * Returns the end of an error message, which may be empty. An application may have created the
   * keyspace again after a mistaken drop, so the message names up to two drops.
   */
  static String describeDrops(Repository repository, String name, long beforeMillis) {
    Optional<Sighting> found =
        new DroppedKeyspace(repository, name, beforeMillis, Integer.MAX_VALUE).find(MANY_SEGMENTS);
    return found.map(last -> "; it was dropped after " + last.moment()).orElse("")
        + found
            .flatMap(last -> predecessor(repository, last.keyspace).find(MANY_SEGMENTS))
            .map(earlier ->
                "; an earlier keyspace of that name was dropped after " + earlier.moment())
            .orElse("");
  }

  private static DroppedKeyspace predecessor(Repository repository, Layout.Lifetime keyspace) {
    // The creation time is too late if the process has restarted since, so the number decides.
    return new DroppedKeyspace(
        repository, keyspace.route().name(), keyspace.createdMillis(), keyspace.route().number());
  }

  private Optional<Sighting> find(int maxSegments) {
    Timelines timelines = Timelines.of(repository);
    Optional<Sighting> afterBackup =
        timelines.backups().stream()
            .filter(backup -> backup.until() < beforeMillis)
            .sorted(ManifestName.BY_END.reversed())
            .flatMap(backup ->
                atEndOf(backup)
                    .map(start -> bisect(start, timelines.path(backup, beforeMillis)))
                    .stream())
            .findFirst();
    // The bisection may have skipped a keyspace that took the name later.
    long after = afterBackup.map(Sighting::millis).orElse(Long.MIN_VALUE);
    return timelines.runs().stream()
        .flatMap(run -> run.segments().stream())
        .filter(segment -> after < segment.from() && segment.from() < beforeMillis)
        .sorted(ManifestName.BY_END.reversed())
        .limit(afterBackup.isPresent() ? FEW_SEGMENTS : maxSegments)
        .flatMap(segment -> lastIn(segment).stream())
        .findFirst()
        .or(() -> afterBackup);
  }

  private Sighting bisect(Sighting start, List<ManifestName> segments) {
    Sighting last = start;
    int low = 0;
    int high = segments.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      Optional<Sighting> found = lastIn(segments.get(middle));
      if (found.isPresent()) {
        last = found.get();
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return last;
  }

  private Optional<Sighting> lastIn(ManifestName segment) {
    return lifetimes(
            Repository.unlessDamaged(() -> repository.segment(segment), repository.warnings))
        .map(each -> new Sighting(Math.min(segment.until(), each.droppedMillis() - 1), each))
        .max(Comparator.comparingLong(Sighting::millis));
  }

  private Optional<Sighting> atEndOf(ManifestName backup) {
    return lifetimes(repository.intactBackup(backup))
        .filter(each -> each.covers(backup.until()))
        .map(each -> new Sighting(backup.until(), each))
        .findFirst();
  }

  private Stream<Layout.Lifetime> lifetimes(Optional<Manifest> manifest) {
    return manifest.stream()
        .flatMap(found -> found.layout().keyspaces().stream())
        .filter(each -> each.route().name().equals(name) && each.route().number() < belowNumber)
        .filter(each -> each.createdMillis() <= beforeMillis);
  }
}
