package dev.quoin.kv.server.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.cluster.recovery.ClusterImport;
import dev.quoin.kv.consensus.cluster.recovery.NodeStorage;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Path;
import java.util.List;

/**
 * A directory that is being filled by a restore. It was empty or missing before, and is so again
 * when this is closed, unless it is {@linkplain #keep kept}. For one thread.
 */
public final class NewDirectory implements AutoCloseable {
  /** The root of a file system has it. */
  private static final String LOST_AND_FOUND = "lost+found";

  private final FileStore files;
  private final Path path;
  private final boolean existed;

  private boolean isKept;

  /** Takes a directory; INVALID_ARGUMENT if anything is in it. */
  public NewDirectory(FileStore files, Path path) {
    this.files = files;
    this.path = path;
    this.existed = files.exists(path);
    try {
      files.createDirectories(path);
      List<Path> found = content(files, path);
      if (!found.isEmpty()) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "%s has files, such as %s (expected: an empty or a new directory); nothing is overwritten, so remove what an interrupted restore has left"
                .formatted(path, found.get(0).getFileName()));
      }
    } catch (IOException e) {
      throw KvException.notApplied(
          DiskFullException.codeOf(e), "cannot use " + path + " as a directory: " + e, e);
    }
  }

  /** Takes a scratch directory, removing what is there. */
  static NewDirectory replacing(FileStore files, Path path) {
    try {
      remove(files, path);
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot clean up " + path + ": " + e, e);
    }
    return new NewDirectory(files, path);
  }

  /** Returns the directory. */
  public Path path() {
    return path;
  }

  /**
   * Makes a store here, or for a cluster a directory for each node.
   *
   * @param nodes their names
   */
  public void fill(Image image, List<String> nodes, NodeStorage storage) {
    try {
      if (image.layout().isCluster()) {
        ClusterImport.run(image, nodes, path, storage);
      } else {
        try (StorageEngine engine = storage.open(path)) {
          StoreExport.restore(image, engine, storage.platform().random());
        }
      }
    } catch (KvException e) {
      // If another process has taken the directory since, its files are not ours to remove.
      isKept = e.code() == ErrorCode.IN_USE;
      throw KvException.notApplied(e.code(), String.valueOf(e.getMessage()), e);
    }
  }

  /** Leaves the files where they are. */
  public void keep() {
    isKept = true;
  }

  /** Lists a directory, without what an empty file system has at its root. */
  public static List<Path> content(FileStore files, Path path) throws IOException {
    return files.list(path).stream().filter(file -> !file.endsWith(LOST_AND_FOUND)).toList();
  }

  private static void remove(FileStore files, Path file) throws IOException {
    try {
      files.delete(file);
    } catch (DirectoryNotEmptyException e) {
      for (Path below : files.list(file)) {
        remove(files, below);
      }
      files.delete(file);
    }
  }

  @Override
  public void close() {
    if (isKept) {
      return;
    }
    try {
      for (Path file : existed ? content(files, path) : List.of(path)) {
        remove(files, file);
      }
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot clean up " + path + ": " + e, e);
    }
  }
}
