package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A marker file that detects a copy of the store made while it was open. Such a copy can mix pages
 * from different commits, which LMDB cannot detect. While the store is open, the name of an empty
 * file records the inode number of the data file. In a copy the number does not match; after a
 * crash it still does.
 *
 * <p>The marker is empty so that it can be created on a full disk. It is not synced, because losing
 * it in a power loss is harmless.
 */
final class OpenMarker {
  private static final String PREFIX = "quoin.open-";

  private final Path directory;

  OpenMarker(Path directory) {
    this.directory = directory;
  }

  /**
   * Rejects a store that was copied while it was open.
   *
   * @throws KvException DAMAGED if the marker does not match the data file
   */
  void check() throws IOException {
    for (Path mark : marks()) {
      if (!mark.equals(mark())) {
        throw KvException.notApplied(
            ErrorCode.DAMAGED,
            directory
                + " was copied from an open store and may be inconsistent; copy stores with a"
                + " checkpoint, or, if there were no writes during the copy, delete "
                + mark
                + " and open it again");
      }
    }
  }

  /** Marks the store as open. */
  void set() throws IOException {
    try {
      Files.createFile(mark());
    } catch (FileAlreadyExistsException e) {
      // The marker is left over from a crash.
    }
  }

  /** Marks the store as closed. */
  void clear() throws IOException {
    for (Path mark : marks()) {
      Files.delete(mark);
    }
  }

  private Path mark() throws IOException {
    Path data = directory.resolve(DataFile.NAME);
    Object inode =
        Files.getFileStore(data).supportsFileAttributeView("unix")
            ? Files.getAttribute(data, "unix:ino")
            : "unknown";
    return directory.resolve(PREFIX + inode);
  }

  private List<Path> marks() throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> marks = Files.newDirectoryStream(directory, PREFIX + "*")) {
      marks.forEach(found::add);
    }
    return found;
  }
}
