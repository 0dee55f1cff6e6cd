package dev.quoin.kv.spi.runtime;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Internal;
import java.io.IOException;
import java.nio.file.Path;

/** Creates the directories of nodes, which hold every user's entries and password hash. */
@Internal
public final class DataDirectories {
  private DataDirectories() {}

  /**
   * Creates a directory that only its owner can access. An existing one keeps its permissions.
   *
   * @throws KvException IO_ERROR or NO_SPACE
   */
  public static void create(FileStore files, Path directory) {
    try {
      if (!files.exists(directory)) {
        files.createPrivateDirectory(directory);
      }
    } catch (IOException e) {
      throw KvException.notApplied(
          DiskFullException.codeOf(e), "directory " + directory + " cannot be opened: " + e, e);
    }
  }
}
