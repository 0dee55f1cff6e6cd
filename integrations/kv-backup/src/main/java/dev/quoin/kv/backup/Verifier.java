package dev.quoin.kv.backup;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Verifies every file that a backup or segment refers to, reading each once. Not thread-safe. */
final class Verifier {
  private final Repository repository;
  private final Set<String> read = new HashSet<>();
  private final Map<String, String> damaged = new LinkedHashMap<>();
  private final Map<String, List<Instant>> neededBy = new HashMap<>();
  private final List<String> problems = new ArrayList<>();
  private long bytes;

  Verifier(Repository repository) {
    this.repository = repository;
  }

  Backups.Verified run() {
    Timelines timelines = Timelines.of(repository).nonEmpty();
    timelines.backups().forEach(this::backup);
    for (Timelines.Run run : timelines.runs()) {
      run.segments().forEach(segment -> segment(segment, run, timelines));
    }
    damaged.forEach(
        (part, problem) ->
            problems.add(
                neededBy.containsKey(part)
                    ? problem + ", needed by the backups of " + neededBy.get(part)
                    : problem));
    neededBy.keySet().forEach(repository::markDamaged);
    return new Backups.Verified(
        timelines.backups().size(), read.size(), bytes, List.copyOf(problems));
  }

  private void backup(ManifestName name) {
    List<Manifest> copies = new ArrayList<>();
    List<String> found = new ArrayList<>();
    for (String file : List.of(name.file(), name.copy())) {
      read.add(file);
      Repository.unlessDamaged(() -> repository.manifest(Repository.BACKUPS, file), found::add)
          .ifPresent(copies::add);
    }
    String effect = copies.isEmpty() ? "is lost" : "can still be restored from the other copy";
    found.forEach(
        problem ->
            problems.add("%s; the backup of %s %s".formatted(problem, name.moment(), effect)));
    if (copies.isEmpty()) {
      return;
    }
    check(SupplementFile.ofBackup(name));
    Manifest manifest = copies.get(0);
    bytes += (long) copies.size() * manifest.encode().length();
    for (Manifest.Slice slice : manifest.slices()) {
      for (Manifest.Layer layer : slice.layers()) {
        check(Repository.DATA, layer.rows(), "entries of " + manifest.describe(slice));
        check(Repository.DATA, layer.keys(), "a key index, which restores do not need");
      }
    }
    check(Repository.DATA, manifest.changes(), "changes made during the backup");
    manifest
        .parts()
        .map(Manifest.Part::name)
        .filter(damaged::containsKey)
        .forEach(
            part -> neededBy.computeIfAbsent(part, key -> new ArrayList<>()).add(name.moment()));
  }

  private void segment(ManifestName name, Timelines.Run run, Timelines timelines) {
    Instant from = Instant.ofEpochMilli(name.from());
    String content = "changes from " + from + " to " + name.moment();
    read.add(name.file());
    check(SupplementFile.ofSegment(name));
    Repository.unlessDamaged(
            () -> repository.segment(name),
            problem -> problems.add(problem + "; it holds " + content))
        .ifPresent(
            manifest -> {
              bytes += manifest.encode().length();
              check(Repository.CHANGES, manifest.changes(), content);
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
                            from));
              }
            });
  }

  private void check(String folder, List<Manifest.Part> parts, String content) {
    for (Manifest.Part part : parts) {
      if (read.add(part.name())) {
        bytes +=
            Repository.unlessDamaged(
                    () -> repository.read(folder, part).length(),
                    problem -> damaged.put(part.name(), problem + "; it holds " + content))
                .orElse(0);
      }
    }
  }

  private void check(SupplementFile file) {
    Repository.unlessDamaged(() -> file.read(repository), problems::add);
  }
}
