package dev.quoin.kv.server.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.recovery.ClusterImport;
import dev.quoin.kv.cluster.recovery.NodeStorage;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.spi.internal.IgnoredFiles;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Path;
import java.util.List;

/**
 * The target directory of a restore. It must be empty or absent at first, and {@link #close}
 * returns it to that state unless {@link #keep} was called. Not thread-safe.
 */
public final class NewDirectory implements AutoCloseable {

  private final FileStore files;
  private final Path path;
  private final boolean existed;

  private boolean isKept;

  /** Creates the directory if it is absent. Throws INVALID_ARGUMENT if it is not empty. */
  public NewDirectory(FileStore files, Path path) {
    this.files = files;
    this.path = path;
    this.existed = files.exists(path);
    try {
      files.createPrivateDirectory(path);
      List<Path> found = IgnoredFiles.exclude(files.list(path));
      if (!found.isEmpty()) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "%s is not empty (it contains %s); choose an empty or new directory, or remove the files that an interrupted restore left"
                .formatted(path, found.get(0).getFileName()));
      }
    } catch (IOException e) {
      throw KvException.notApplied(
          DiskFullException.codeOf(e), "cannot use " + path + " as a directory: " + e, e);
    }
  }

  /** Creates a scratch directory, deleting any previous content. */
  static NewDirectory replacing(FileStore files, Path path) {
    try {
      remove(files, path);
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot clean up " + path + ": " + e, e);
    }
    return new NewDirectory(files, path);
  }

  public Path path() {
    return path;
  }

  /** Restores an image: as one store, or for a cluster as one subdirectory per named node. */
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
      // If another process has locked the directory meanwhile, do not delete its files.
      isKept = e.code() == ErrorCode.IN_USE;
      throw KvException.notApplied(e.code(), String.valueOf(e.getMessage()), e);
    }
  }

  /** Prevents {@link #close} from deleting the files. */
  public void keep() {
    isKept = true;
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
      for (Path file : existed ? IgnoredFiles.exclude(files.list(path)) : List.of(path)) {
        remove(files, file);
      }
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot clean up " + path + ": " + e, e);
    }
  }
}
