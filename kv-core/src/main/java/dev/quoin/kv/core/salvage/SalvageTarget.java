package dev.quoin.kv.core.salvage;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.IgnoredFiles;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.EngineDirectory;
import java.io.IOException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The directory that a salvage fills. The store is built in a subdirectory and then moved up, its
 * marker file last. No engine opens a directory that has files but no marker, so an interrupted
 * salvage cannot pass for a store. Unlike renaming a directory, this also works for a mount point.
 */
public final class SalvageTarget implements AutoCloseable {
  private static final String STAGE = "unfinished-salvage";

  /** The file that exists from the start of a salvage to its end. */
  private static final String CLAIM = STAGE + ".lock";

  private final FileStore files;
  private final Path target;
  private final Path stage;
  private final Path lockFile;
  private final List<Path> unpublished = new ArrayList<>();
  private boolean claimed;

  /** Checks the target without creating it. */
  public SalvageTarget(FileStore files, Path source, Path target) throws IOException {
    this.files = files;
    this.target = target;
    this.stage = target.resolve(STAGE);
    this.lockFile = target.resolve(CLAIM);
    if (resolved(target).startsWith(resolved(source))) {
      throw invalid("is inside the store at " + source + "; choose a directory outside it");
    }
    if (isUnfinished(files, target)) {
      throw invalid(
          "holds a salvage that has not finished; unless it is still running, empty the directory and try again");
    }
    checkEmpty();
  }

  /** Returns whether a directory is the target of a salvage that is running or was interrupted. */
  public static boolean isUnfinished(FileStore files, Path directory) {
    return files.exists(directory.resolve(CLAIM))
        && !files.exists(directory.resolve(EngineDirectory.MARK));
  }

  private void checkEmpty() throws IOException {
    try {
      if (files.exists(target)
          && !IgnoredFiles.exclude(files.list(target)).stream()
              .allMatch(file -> file.endsWith(CLAIM) || (claimed && file.endsWith(STAGE)))) {
        throw invalid("is not empty; choose a new directory");
      }
    } catch (NotDirectoryException e) {
      throw invalid("is a file; choose a new directory");
    }
  }

  /** Resolves the symbolic links in the part of a path that exists. */
  private static Path resolved(Path path) {
    Path absolute = path.toAbsolutePath();
    try {
      return absolute.toRealPath();
    } catch (IOException e) {
      Path parent = absolute.getParent();
      return parent == null
          ? absolute
          : resolved(parent).resolve(absolute.getFileName()).normalize();
    }
  }

  private KvException invalid(String problem) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT, "the target " + target + " " + problem);
  }

  /**
   * Claims the target against other salvages, and returns the directory in which to build the
   * store.
   */
  public Path stage() throws IOException {
    files.createPrivateDirectory(target);
    files.open(lockFile, FileStore.OpenMode.CREATE).close();
    claimed = true;
    return stage;
  }

  /** Durably moves the closed store into place. */
  public void publish() throws IOException {
    // A store may have been created here while the source was read, and renames would replace it.
    checkEmpty();
    for (Path file : files.list(stage)) {
      if (!file.endsWith(EngineDirectory.MARK)) {
        moveUp(file);
      }
    }
    files.syncDirectory(target);
    moveUp(stage.resolve(EngineDirectory.MARK));
    files.syncDirectory(target);
    unpublished.clear();
  }

  private void moveUp(Path file) throws IOException {
    Path moved = target.resolve(file.getFileName());
    files.rename(file, moved);
    unpublished.add(0, moved); // so that the marker is deleted first
  }

  /** Deletes everything that was not published. */
  @Override
  public void close() throws IOException {
    if (!claimed) {
      return;
    }
    if (files.exists(stage)) {
      unpublished.addAll(files.list(stage));
    }
    for (Path file : unpublished) {
      files.delete(file);
    }
    files.delete(stage);
    files.delete(lockFile);
  }
}
