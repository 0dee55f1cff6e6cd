package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.VersionFloor;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Counts the stores that were restored since the newest backup, so that each issues greater
 * versions than the one before. A new backup resets the count, because it records the versions of
 * the store that lives on. The count is the name of an empty file.
 */
final class RestoreCounter {
  static final String FOLDER = "restores";
  private static final Pattern NAME = Pattern.compile("(.+)_(\\d{1,9})\\.count");

  private RestoreCounter() {}

  static VersionFloor next(Repository repository, String copyId) {
    Timelines timelines = Timelines.of(repository).nonEmpty();
    String backup = timelines.newest().orElseThrow().toString();
    long count = 0;
    try {
      List<Matcher> files =
          repository.list(FOLDER).keySet().stream()
              .map(NAME::matcher)
              .filter(Matcher::matches)
              .toList();
      count =
          files.stream()
              .filter(file -> file.group(1).equals(backup))
              .mapToLong(file -> Long.parseLong(file.group(2)))
              .max()
              .orElse(0);
      repository.writeIfWritable(FOLDER, backup + "_" + (count + 1) + ".count", Bytes.EMPTY);
      new RestoredCopy(repository, copyId).recordOrigin(timelines.newest().orElseThrow());
      files.forEach(file -> repository.target.delete(FOLDER, file.group()));
    } catch (KvException e) {
      repository.warnings.accept(
          "cannot record this restore, so a later one may issue lower versions: " + e.getMessage());
    }
    return new VersionFloor(lastIndex(repository, timelines), count);
  }

  /** Skips damaged manifests, which the restore reports if it needs them. */
  private static long lastIndex(Repository repository, Timelines timelines) {
    Optional<Manifest> backup =
        timelines.backups().stream()
            .sorted(ManifestName.BY_END.reversed())
            .flatMap(name -> repository.intactBackup(name, problem -> {}).stream())
            .findFirst();
    Optional<Manifest> segment =
        timelines.segments().stream()
            .max(ManifestName.BY_END)
            .flatMap(
                name -> Repository.unlessDamaged(() -> repository.segment(name), problem -> {}));
    return Stream.concat(backup.stream(), segment.stream())
        .mapToLong(manifest -> manifest.cut().lastIndex())
        .max()
        .orElse(0);
  }
}
