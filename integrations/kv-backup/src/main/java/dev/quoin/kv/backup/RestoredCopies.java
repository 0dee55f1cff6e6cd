package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import java.util.Optional;

/**
 * Recognizes a rehearsal copy in a location of manual backups, whose owner renews no claim. A
 * restore records the newest backup. If there is a later one when the copy first writes, the
 * original has lived on. The records are the names of empty files.
 */
final class RestoredCopies {
  private RestoredCopies() {}

  static void record(Repository repository, String copyId, ManifestName newest) {
    repository.writeIfWritable(RestoreCounter.FOLDER, origin(copyId, newest), Bytes.EMPTY);
  }

  /** Returns the newest backup if another store took it after a copy was restored. */
  static Optional<ManifestName> laterBackup(Repository repository, String copyId) {
    return pendingOrigin(repository, copyId)
        .flatMap(
            origin ->
                Timelines.of(repository)
                    .newest()
                    .filter(newest -> origin(copyId, newest).compareTo(origin) > 0));
  }

  /** Records that a copy may write, so that later backups can be its own. */
  static void admit(Repository repository, String copyId) {
    if (pendingOrigin(repository, copyId).isPresent()) {
      repository.write(Claim.FOLDER, admission(copyId), Bytes.EMPTY);
    }
  }

  private static Optional<String> pendingOrigin(Repository repository, String copyId) {
    return repository.list(RestoreCounter.FOLDER).keySet().stream()
        .filter(file -> file.startsWith(copyId + "_") && file.endsWith(".origin"))
        .findFirst()
        .filter(file -> !repository.list(Claim.FOLDER).containsKey(admission(copyId)));
  }

  private static String origin(String copyId, ManifestName newest) {
    return copyId + "_" + ManifestName.stamp(newest.until()) + ".origin";
  }

  private static String admission(String copyId) {
    return copyId + ".admitted";
  }
}
