package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.spi.internal.IgnoredFiles;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Stores backups in a directory. A file gets its final name only after it is fully synced. */
final class DirectoryTarget implements BackupTarget {
  private static final int LIST_ATTEMPTS = 3;

  private final FileStore files;
  private final Path root;
  private final Set<String> seen = ConcurrentHashMap.newKeySet();

  DirectoryTarget(FileStore files, Path root) {
    this.files = files;
    this.root = root;
  }

  /** Returns the directory's absolute path. */
  String location() {
    return root.toAbsolutePath().normalize().toString();
  }

  /** Returns whether the directory is known to have held backups, or the claim for them. */
  boolean wasUsed() {
    return !seen.isEmpty();
  }

  /** Records that an earlier process has used the directory. */
  void markUsed() {
    seen.addAll(List.of(OwnerClaim.FOLDER, Repository.BACKUPS));
  }

  /**
   * Fails if the backup folders have vanished. An unmounted volume looks like an empty directory,
   * and files written there would be hidden when it is mounted again.
   */
  private void checkMounted() {
    if (!seen.isEmpty() && seen.stream().map(root::resolve).noneMatch(files::exists)) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR,
          "the backups in %1$s have disappeared; mount their volume, or start over by taking a backup there manually, as with 'kv backup create --to %1$s'"
              .formatted(root));
    }
  }

  @Override
  public void write(String folder, String name, Bytes content) {
    checkMounted();
    Path file = root.resolve(folder).resolve(name);
    try {
      files.createPrivateDirectory(root);
      files.createDirectories(root.resolve(folder));
      seen.add(folder);
      files.replace(file, content.toByteArray());
    } catch (IOException e) {
      try {
        files.delete(file.resolveSibling(name + ".new"));
      } catch (IOException second) {
        e.addSuppressed(second);
      }
      throw failed("write", file, e);
    }
  }

  @Override
  public @Nullable Bytes read(String folder, String name) {
    Path file = root.resolve(folder).resolve(name);
    try {
      return UnsafeBytes.wrap(files.readAll(file));
    } catch (NoSuchFileException e) {
      checkMounted();
      return null;
    } catch (IOException e) {
      throw failed("read", file, e);
    }
  }

  @Override
  public SortedMap<String, Long> list(String folder) {
    return list(folder, LIST_ATTEMPTS);
  }

  private SortedMap<String, Long> list(String folder, int attempts) {
    SortedMap<String, Long> found = new TreeMap<>();
    try {
      for (Path file : IgnoredFiles.exclude(files.list(root.resolve(folder)))) {
        try {
          found.put(file.getFileName().toString(), files.size(file));
        } catch (NoSuchFileException e) {
          // The file was pruned, or replaced by one that this listing lacks.
          if (attempts > 1) {
            return list(folder, attempts - 1);
          }
        }
      }
      seen.add(folder);
      return found;
    } catch (NoSuchFileException e) {
      checkMounted();
      return found;
    } catch (IOException e) {
      throw failed("list", root.resolve(folder), e);
    }
  }

  @Override
  public void delete(String folder, String name) {
    Path file = root.resolve(folder).resolve(name);
    try {
      files.delete(file);
    } catch (IOException e) {
      throw failed("remove", file, e);
    }
  }

  private KvException failed(String operation, Path file, IOException e) {
    String what = "cannot " + operation + " " + file + ": ";
    if (e instanceof NotDirectoryException) {
      return KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          what + "part of the path is a file, not a directory; check the path",
          e);
    }
    return e instanceof AccessDeniedException
        ? KvException.notApplied(
            ErrorCode.FORBIDDEN, what + "access is denied; check the permissions", e)
        : KvException.notApplied(DiskFullException.codeOf(e), what + e.getMessage(), e);
  }

  @Override
  public String toString() {
    return root.toString();
  }
}
