package dev.quoin.kv.backup;

import java.time.Instant;
import java.util.List;

/**
 * A backup that is complete.
 *
 * @param moment the moment that it holds, by which it is restored
 * @param keyspaces the names of its keyspaces
 * @param entries how many entries it has read, not counting changes made meanwhile
 * @param bytes the size of the files that it needs, shared ones included
 * @param addedBytes the size of those that it has added
 */
public record BackupInfo(
    Instant moment, List<String> keyspaces, long entries, long bytes, long addedBytes) {
  /** Keeps a copy. */
  public BackupInfo {
    keyspaces = List.copyOf(keyspaces);
  }
}
