package dev.quoin.kv.backup;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Verifies every file that a backup or segment refers to, reading each once. Not thread-safe. */
final class Verifier {
  private final Repository repository;
  private final Inspection inspection;
  private final Set<String> supplements;
  private final Map<String, String> damaged = new LinkedHashMap<>();
  private final Map<String, List<Instant>> neededBy = new HashMap<>();
  private final List<String> problems = new ArrayList<>();
  private long bytes;

  Verifier(Repository repository) {
    this.repository = repository;
    this.inspection = new Inspection(repository);
    this.supplements = repository.list(SupplementFile.FOLDER).keySet();
  }

  Backups.Verified run() {
    Optional<OwnerClaim> claim = OwnerClaim.current(repository);
    Timelines timelines = Timelines.of(repository).nonEmpty();
    claim.flatMap(owner -> owner.lossIn(timelines)).ifPresent(problems::add);
    timelines.backups().forEach(this::backup);
    for (Timelines.Run run : timelines.runs()) {
      inspection.readSegments(
          run.segments(), (name, manifest) -> segment(name, manifest, run, timelines));
      for (ManifestName name : run.segments()) {
        inspection
            .problems(name)
            .forEach(problem ->
                problems.add(
                    "%s; it holds changes from %s to %s"
                        .formatted(problem, Instant.ofEpochMilli(name.from()), name.moment())));
      }
    }
    damaged.forEach((part, problem) ->
        problems.add(problem + ", needed by the backups of " + neededBy.get(part)));
    inspection.publish();
    if (!problems.isEmpty()) {
      List<Backups.Window> left =
          Coverage.of(repository, inspection, keyspace -> true).intact().windows();
      if (!left.equals(timelines.windows())) {
        repository.warnings.accept(
            "the intact files restore " + (left.isEmpty() ? "no moment completely" : left));
      }
    }
    return new Backups.Verified(
        timelines.backups().size(),
        2L * timelines.backups().size() + inspection.files(),
        bytes + inspection.bytes(),
        List.copyOf(problems));
  }

  private void backup(ManifestName name) {
    List<Manifest> copies = new ArrayList<>();
    List<String> found = new ArrayList<>();
    for (String file : List.of(name.file(), name.copy())) {

      Repository.unlessDamaged(() -> repository.manifest(Repository.BACKUPS, file), found::add)
          .ifPresent(copies::add);
    }
    String effect = copies.isEmpty() ? "is lost" : "can still be restored from the other copy";
    found.forEach(problem ->
        problems.add("%s; the backup of %s %s".formatted(problem, name.moment(), effect)));
    if (copies.isEmpty()) {
      return;
    }
    Manifest manifest = copies.get(0);
    check(SupplementFile.ofBackup(name), manifest);
    inspection.readParts(manifest.parts().toList());
    bytes += (long) copies.size() * manifest.encode().length();
    for (Manifest.Slice slice : manifest.slices()) {
      for (Manifest.Layer layer : slice.layers()) {
        describe(layer.rows(), "entries of " + manifest.describe(slice));
        describe(layer.keys(), "a key index, which restores do not need");
      }
    }
    describe(manifest.changes(), "changes made during the backup");
    manifest
        .parts()
        .map(Manifest.Part::name)
        .filter(damaged::containsKey)
        .forEach(
            part -> neededBy.computeIfAbsent(part, key -> new ArrayList<>()).add(name.moment()));
  }

  private void segment(
      ManifestName name, Manifest manifest, Timelines.Run run, Timelines timelines) {
    check(SupplementFile.ofSegment(name), manifest);
    // Pruning leaves a backup in a run's first segment; without one, a file was lost.
    if (manifest.continues()
        && name.equals(run.segments().get(0))
        && timelines.backups().stream()
            .noneMatch(backup -> run.reaches(backup) && backup.until() <= name.until())) {
      problems.add(
          "%s/%s/*_%s_%s.manifest is missing; it holds changes up to %s"
              .formatted(
                  repository.target,
                  Repository.LOG,
                  ManifestName.stamp(name.from()),
                  name.timeline(),
                  Instant.ofEpochMilli(name.from())));
    }
  }

  private void describe(List<Manifest.Part> parts, String content) {
    for (Manifest.Part part : parts) {
      inspection
          .problem(part)
          .ifPresent(problem -> damaged.put(part.name(), problem + "; it holds " + content));
    }
  }

  private void check(SupplementFile file, Manifest manifest) {
    if (manifest.cut().hasSupplement() || supplements.contains(file.name())) {
      Repository.unlessDamaged(() -> file.read(repository, manifest), problems::add);
    }
  }
}
