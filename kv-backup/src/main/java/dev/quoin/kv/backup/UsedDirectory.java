package dev.quoin.kv.backup;

import dev.quoin.kv.core.export.LastLocation;
import dev.quoin.kv.spi.backup.BackupTarget;
import org.jspecify.annotations.Nullable;

/**
 * Remembers across restarts that a backup directory is in use. A process that starts without the
 * directory's volume would otherwise take it for a new location, and back up to its own disk. Does
 * nothing for other targets, which fail by themselves when they are absent. Not thread-safe.
 */
final class UsedDirectory {
  private final @Nullable DirectoryTarget directory;
  private final LastLocation last;
  private boolean isRecalled;
  private boolean isSaved;

  UsedDirectory(BackupTarget target, LastLocation last) {
    this.directory = target instanceof DirectoryTarget known ? known : null;
    this.last = last;
  }

  /** Makes the target expect its earlier backups. Must precede the first access to the target. */
  void recall() {
    if (directory != null && !isRecalled) {
      isSaved = last.is(directory.location());
      if (isSaved) {
        directory.markUsed();
      }
      isRecalled = true;
    }
  }

  /** Saves the directory's path, once, after the target has found or written files there. */
  void save() {
    if (directory != null && !isSaved && directory.wasUsed()) {
      last.set(directory.location());
      isSaved = true;
    }
  }
}
