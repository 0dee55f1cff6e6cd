package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Reads files to find out whether they are intact, each only once, and collects the damage. Not
 * thread-safe.
 */
final class Inspection {
  private final Repository repository;
  private final Set<String> read = new HashSet<>();

  /** The problem of each damaged part of a backup, by its name. */
  private final Map<String, String> parts = new TreeMap<>();

  private final Map<ManifestName, List<String>> segments = new TreeMap<>(ManifestName.BY_END);
  private long bytes;

  Inspection(Repository repository) {
    this.repository = repository;
  }

  /** Reads parts of backups. */
  void readParts(List<Manifest.Part> some) {
    read(Repository.DATA, some, this::damaged);
  }

  /** Reads segments with their parts, and passes each intact manifest to {@code found}. */
  void readSegments(List<ManifestName> names, BiConsumer<ManifestName, Manifest> found) {
    Map<Manifest.Part, ManifestName> owners = new LinkedHashMap<>();
    Runnable readChanges =
        () -> {
          read(
              Repository.CHANGES,
              owners.keySet(),
              (part, problem) -> damaged(Objects.requireNonNull(owners.get(part)), problem));
          owners.clear();
        };
    ReadAhead.segments(
        repository,
        names.stream().filter(name -> read.add(name.file())).toList(),
        (name, file) -> {
          Repository.unlessDamaged(file, problem -> damaged(name, problem))
              .ifPresent(manifest -> {
                bytes += manifest.encode().length();
                manifest.changes().forEach(part -> owners.put(part, name));
                found.accept(name, manifest);
              });
          if (owners.size() >= ReadAhead.SEGMENTS_PER_STEP) {
            readChanges.run();
          }
        });
    readChanges.run();
  }

  private void read(
      String folder, Collection<Manifest.Part> some, BiConsumer<Manifest.Part, String> damage) {
    ReadAhead.forEach(
        repository,
        some.stream().filter(part -> read.add(part.name())).toList(),
        Manifest.Part::bytes,
        part -> repository.read(folder, part).length(),
        (part, length) ->
            bytes +=
                Repository.unlessDamaged(length, problem -> damage.accept(part, problem))
                    .orElse(0));
  }

  void damaged(Manifest.Part part, String problem) {
    parts.put(part.name(), problem);
  }

  void damaged(ManifestName segment, String problem) {
    segments.computeIfAbsent(segment, name -> new ArrayList<>()).add(problem);
  }

  Optional<String> problem(Manifest.Part part) {
    return Optional.ofNullable(parts.get(part.name()));
  }

  List<String> problems(ManifestName segment) {
    return segments.getOrDefault(segment, List.of());
  }

  /** Returns the number of damaged parts and segments. */
  int damage() {
    return parts.size() + segments.size();
  }

  long files() {
    return read.size();
  }

  /** Returns the size of the intact files. */
  long bytes() {
    return bytes;
  }

  /** Marks the damaged files for other processes, and unmarks those that were read intact. */
  void publish() {
    try {
      publish(Repository.DATA, parts.keySet());
      publish(
          Repository.LOG,
          segments.keySet().stream().map(ManifestName::file).collect(Collectors.toSet()));
    } catch (KvException e) {
      repository.warnings.accept(
          "cannot mark files as damaged, so make the next backup a full one: " + e.getMessage());
    }
  }

  private void publish(String folder, Set<String> damaged) {
    damaged.forEach(
        file -> repository.target.write(folder, file + Repository.DAMAGED, Bytes.EMPTY));
    for (String marker : repository.list(folder).keySet()) {
      String file = Repository.withoutMarker(marker);
      if (!file.equals(marker) && read.contains(file) && !damaged.contains(file)) {
        repository.target.delete(folder, marker);
      }
    }
  }
}
