package dev.quoin.kv.backup;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What can be restored from a location. Restores, verification, pruning, listings and the status
 * all use this calculation. It relies on listings and manifests, so it knows of damage inside other
 * files once an {@link Inspection} has read them. Immutable.
 *
 * @param all every backup and segment that has a manifest
 * @param intact those that lack no required file
 */
record Coverage(Timelines all, Timelines intact) {
  static Coverage of(Repository repository) {
    return of(repository, new Inspection(repository), keyspace -> true);
  }

  /**
   * Returns the coverage of some keyspaces, given the damage that is marked or in {@code found}.
   */
  static Coverage of(Repository repository, Inspection found, IntPredicate keyspaces) {
    // Manifests are written last, so they must be listed first.
    List<ManifestName> backups = repository.backups();
    Map<String, Long> log = repository.list(Repository.LOG);
    List<ManifestName> segments = Repository.names(log.keySet());
    Map<String, Long> data = repository.list(Repository.DATA);
    List<ManifestName> unmarked =
        segments.stream()
            .filter(name -> !log.containsKey(name.file() + Repository.DAMAGED))
            .toList();
    inspectSegmentsWithoutParts(repository, unmarked, found);
    Predicate<Manifest> isComplete =
        backup ->
            backup.requiredParts(keyspaces).stream()
                .allMatch(part -> isIntact(part, data) && found.problem(part).isEmpty());
    return new Coverage(
        Timelines.of(repository, backups, segments),
        Timelines.of(
            repository,
            backups.stream()
                .filter(name ->
                    repository.intactBackup(name, problem -> {}).filter(isComplete).isPresent())
                .toList(),
            unmarked.stream().filter(name -> found.problems(name).isEmpty()).toList()));
  }

  /** Returns whether a part is in a listing, with its length and without a marker. */
  static boolean isIntact(Manifest.Part part, Map<String, Long> files) {
    return files.getOrDefault(part.name(), -1L) == part.bytes()
        && !files.containsKey(part.name() + Repository.DAMAGED);
  }

  /**
   * Such a segment is either empty or has lost its changes. There are too many segments to read
   * all.
   */
  private static void inspectSegmentsWithoutParts(
      Repository repository, List<ManifestName> segments, Inspection found) {
    Set<Long> starts =
        repository.list(Repository.CHANGES).keySet().stream()
            .flatMap(file -> ManifestName.originOf(file).stream())
            .collect(Collectors.toSet());
    Set<ManifestName> empty = repository.emptySegments;
    empty.retainAll(new HashSet<>(segments));
    found.readSegments(
        segments.stream()
            .filter(name -> !starts.contains(name.from()) && !empty.contains(name))
            .toList(),
        (name, manifest) -> {
          if (manifest.changes().isEmpty()) {
            empty.add(name);
          }
        });
  }

  /** Says what can be restored close to a moment, for a message. */
  String describeNear(Instant moment) {
    return intact.backups().isEmpty()
        ? "no moment can be restored completely"
        : "the nearest intact moments are " + intact.nearest(moment);
  }
}
