package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/** A backup, and the segments that roll it forward to a moment. Immutable. */
record Route(Manifest base, List<ManifestName> path, Instant moment) {
  /**
   * Returns the shortest route to a moment, whose files may yet turn out to be damaged.
   *
   * @throws KvException NOT_FOUND if no backup reaches the moment; DAMAGED if none that does has a
   *     readable manifest
   */
  static Route shortest(Repository repository, Timelines timelines, Instant moment) {
    List<String> writers =
        timelines.nonEmpty().basesOf(moment).stream()
            .map(ManifestName::timeline)
            .distinct()
            .toList();
    if (writers.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "the backups in %s do not cover %s (nearest: %s)"
              .formatted(
                  repository.target, moment, Coverage.of(repository).intact().nearest(moment)));
    }
    String writer =
        Collections.max(writers, Comparator.comparingLong(each -> timelines.only(each).end()));
    if (writers.size() > 1) {
      repository.warnings.accept(
          "the stores %s have each written their own data for %s; restoring that of %s, which wrote last"
              .formatted(writers, moment, writer));
    }
    Timelines own = timelines.only(writer);
    return first(repository, own, moment)
        .orElseThrow(() ->
            repository.damaged(
                Repository.BACKUPS,
                own.basesOf(moment).get(0).file(),
                "and its copy are both unreadable"));
  }

  private static Optional<Route> first(Repository repository, Timelines timelines, Instant moment) {
    return timelines.basesOf(moment).stream()
        .flatMap(name -> repository.intactBackup(name).stream())
        .findFirst()
        .map(base -> new Route(base, timelines.path(base.name(), moment.toEpochMilli()), moment));
  }

  /** Returns a route to the same moment that avoids all damage, after reading all its files. */
  Optional<Route> detour(Repository repository, Inspection found, IntPredicate keyspaces) {
    while (true) {
      Timelines intact = Coverage.of(repository, found, keyspaces).intact();
      Optional<Route> other = first(repository, intact.only(base.name().timeline()), moment);
      int known = found.damage();
      other.ifPresent(route -> {
        found.readParts(route.base.requiredParts(keyspaces));
        found.readSegments(route.path, (name, manifest) -> {});
      });
      if (found.damage() == known) {
        return other;
      }
    }
  }
}
