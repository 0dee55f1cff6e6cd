package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.Set;

/**
 * Recognizes a rehearsal copy in a location of manual backups, whose owner renews no claim. A
 * restore records the newest backup as the copy's origin, in the name of an empty file.
 */
final class RestoredCopies {
  private static final String SUFFIX = ".origin";

  private RestoredCopies() {}

  static void record(Repository repository, String copyId, ManifestName newest) {
    repository.writeIfWritable(RestoreCounter.FOLDER, copyId + "_" + origin(newest), Bytes.EMPTY);
  }

  /**
   * Returns whether the owner is no younger than a copy, and has taken a backup since its restore.
   */
  static boolean isOutlived(Repository repository, String copyId, String ownerId) {
    Set<String> files;
    try {
      files = repository.list(RestoreCounter.FOLDER).keySet();
    } catch (KvException e) {
      if (e.code() != ErrorCode.FORBIDDEN) {
        throw e;
      }
      // Another user has run the restore.
      repository.warnings.accept("cannot check for rehearsal copies: " + e.getMessage());
      return false;
    }
    String own = origin(files, copyId);
    return !own.isEmpty()
        && origin(files, ownerId).compareTo(own) <= 0
        && repository.backups().stream().anyMatch(backup -> origin(backup).compareTo(own) > 0);
  }

  /** Returns an empty string, which sorts first, for a store that was not restored from here. */
  private static String origin(Set<String> files, String copyId) {
    return files.stream()
        .filter(file -> file.startsWith(copyId + "_") && file.endsWith(SUFFIX))
        .map(file -> file.substring(copyId.length() + 1))
        .findFirst()
        .orElse("");
  }

  private static String origin(ManifestName backup) {
    return ManifestName.stamp(backup.until()) + SUFFIX;
  }
}
