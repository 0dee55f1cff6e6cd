package dev.quoin.kv.backup;

import java.time.Instant;
import java.util.List;

/**
 * Describes a completed backup.
 *
 * @param moment the point in time that the backup captures; pass it to {@link Backups#at} to
 *     restore the backup
 * @param keyspaces the names of the keyspaces in the backup
 * @param entries the number of entries scanned, excluding changes made during the backup
 * @param bytes the total size of the backup's files, including those shared with other backups
 * @param addedBytes the size of the files that this backup wrote
 */
public record BackupInfo(
    Instant moment, List<String> keyspaces, long entries, long bytes, long addedBytes) {
  /** Makes an immutable copy of {@code keyspaces}. */
  public BackupInfo {
    keyspaces = List.copyOf(keyspaces);
  }
}
