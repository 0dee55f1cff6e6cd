package dev.quoin.kv.spi.storage;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.IgnoredFiles;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileInUseException;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a storage engine. It is locked while open, and marked with the engine's
 * name and format version. All engines use this class, so each reports a clear error for a
 * directory that is in use, belongs to another engine or has a newer format.
 *
 * <p>The marker file is {@value #MARK} and the lock file is {@value #LOCK}. While an engine
 * initializes a new directory, the file {@value #INITIALIZING} exists instead of the marker. If a
 * crash leaves that file behind, no write was ever acknowledged, so the directory is cleared and
 * initialized again.
 */
public final class EngineDirectory implements AutoCloseable {
  /** The name of the marker file, which records the engine and its format version. */
  public static final String MARK = "QUOIN";

  /** The name of the lock file. */
  public static final String LOCK = "quoin.lock";

  static final String INITIALIZING = "QUOIN.making";

  /** What a cluster node passes in place of an engine's name. */
  private static final String CLUSTER_NODE = "cluster";

  private static final Pattern MARK_PATTERN =
      Pattern.compile("(engine: ([^\n]+)\nformat: (\\d{1,9})\n)crc32c: ([0-9a-f]{8})\n");

  private final Path path;
  private final boolean fresh;
  private final AutoCloseable lock;

  private EngineDirectory(Path path, boolean fresh, AutoCloseable lock) {
    this.path = path;
    this.fresh = fresh;
    this.lock = lock;
  }

  /**
   * Locks a directory, creating a private one if necessary. If it is {@linkplain #isFresh new or
   * empty}, the engine must create its initial files, without subdirectories, and then call {@link
   * #mark}.
   *
   * @param format the newest format version that the engine can read
   * @throws KvException {@code IN_USE}, {@code WRONG_ENGINE}, {@code FORMAT_TOO_NEW}, {@code
   *     DAMAGED} if the marker is corrupt, {@code INVALID_ARGUMENT} if there are files but no
   *     marker, {@code NO_SPACE} or {@code IO_ERROR}; the outcome is always {@code NOT_APPLIED}
   */
  public static EngineDirectory open(FileStore files, Path path, String engine, int format) {
    return open(files, path, engine, false, () -> checkMark(files, path, engine, format));
  }

  /** Inspects the marker of a locked directory. */
  private interface MarkCheck {
    boolean holdsStore() throws IOException;
  }

  private static EngineDirectory open(
      FileStore files, Path path, String engine, boolean readOnly, MarkCheck check) {
    try {
      if (!readOnly) {
        files.createPrivateDirectory(path);
      }
      AutoCloseable lock =
          readOnly ? files.lockShared(path.resolve(LOCK)) : files.lock(path.resolve(LOCK));
      boolean opened = false;
      try {
        boolean fresh = !check.holdsStore();
        if (!readOnly) {
          // An application that was killed while it served the store has left its address behind.
          ServedAddress.remove(files, path);
        }
        opened = true;
        return new EngineDirectory(path, fresh, lock);
      } finally {
        if (!opened) {
          release(lock, path);
        }
      }
    } catch (FileInUseException e) {
      String advice = engine.equals(CLUSTER_NODE) ? "" : "; " + ServedAddress.advice(files, path);
      throw KvException.notApplied(
          ErrorCode.IN_USE, "directory " + path + " is in use: " + e.getMessage() + advice, e);
    } catch (FileAlreadyExistsException | NotDirectoryException e) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR, e.getFile() + " is a file (expected: a directory)", e);
    } catch (IOException e) {
      // The JDK has no exception type for a read-only mount.
      String hint =
          !readOnly && files.exists(path.resolve(MARK))
              ? "; to read an embedded store that is not writable, use the engine option readOnly(true) or the setting read-only=true"
              : "";
      throw KvException.notApplied(
          DiskFullException.codeOf(e), "directory " + path + " cannot be opened: " + e + hint, e);
    }
  }

  /**
   * Locks an existing store against writers, without changing any file. Works on a read-only mount.
   *
   * @throws KvException as {@link #open} does, and {@code NOT_FOUND} if there is no store
   */
  public static EngineDirectory openReadOnly(
      FileStore files, Path path, String engine, int format) {
    if (engineAt(files, path) == null) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "there is no store in " + path + ", and a read-only open cannot create one");
    }
    return open(files, path, engine, true, () -> checkMark(files, path, engine, format));
  }

  /**
   * Like {@link #openReadOnly}, but if the factory {@linkplain StorageEngineFactory#recognizes
   * recognizes} the files, a corrupt or missing marker is reported instead of thrown.
   */
  public static EngineDirectory openDamaged(
      FileStore files,
      Path path,
      StorageEngineFactory factory,
      int format,
      Consumer<Damage> findings) {
    try {
      return openReadOnly(files, path, factory.name(), format);
    } catch (KvException e) {
      boolean missing =
          e.code() == ErrorCode.NOT_FOUND && !files.exists(path.resolve(INITIALIZING));
      if (!(missing || e.code() == ErrorCode.DAMAGED) || !factory.recognizes(files, path)) {
        throw e;
      }
      findings.accept(
          Damage.harmless(path.resolve(MARK) + (missing ? " is missing" : " is corrupt")));
      return open(files, path, factory.name(), true, () -> true);
    }
  }

  /** Returns the {@code UNSUPPORTED} exception with which a read-only engine rejects a write. */
  public KvException readOnlyFailure() {
    return KvException.notApplied(
        ErrorCode.UNSUPPORTED,
        "the store at " + path + " is open read-only; reopen it for writing");
  }

  /** Durably writes the marker file with the given engine name and format version. */
  public static void mark(FileStore files, Path path, String engine, int format)
      throws IOException {
    String body = "engine: " + engine + "\nformat: " + format + "\n";
    String mark = body + "crc32c: " + checksum(body) + "\n";
    files.replace(path.resolve(MARK), mark.getBytes(StandardCharsets.UTF_8));
    files.delete(path.resolve(INITIALIZING));
  }

  /**
   * Returns the engine name in a directory's marker file, or {@code null} if there is no marker.
   *
   * @throws KvException {@code DAMAGED} if the marker is corrupt, or {@code IO_ERROR}
   */
  public static @Nullable String engineAt(FileStore files, Path path) {
    try {
      Matcher mark = readMark(files, path);
      return mark == null ? null : mark.group(2);
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot read " + path + ": " + e, e);
    }
  }

  /** Returns the path of the directory. */
  public Path path() {
    return path;
  }

  /** Returns whether the directory had no data when it was opened, and so needs initializing. */
  public boolean isFresh() {
    return fresh;
  }

  /** Unlocks the directory. Idempotent. */
  @Override
  public void close() {
    try {
      release(lock, path);
    } catch (IOException e) {
      throw KvException.inDoubt(ErrorCode.IO_ERROR, "cannot unlock " + path + ": " + e, e);
    }
  }

  private static boolean checkMark(FileStore files, Path path, String engine, int format)
      throws IOException {
    Matcher mark = readMark(files, path);
    if (mark == null) {
      if (files.exists(path.resolve(INITIALIZING))) {
        removeUnfinished(files, path);
      } else {
        rejectForeignFiles(files, path);
      }
      files.replace(path.resolve(INITIALIZING), new byte[0]);
      return false;
    }
    if (!mark.group(2).equals(engine)) {
      throw KvException.notApplied(
          ErrorCode.WRONG_ENGINE,
          ("directory %s holds the data of engine %s (expected: %s); open it with that engine, or"
                  + " choose another directory")
              .formatted(path, mark.group(2), engine));
    }
    if (Integer.parseInt(mark.group(3)) > format) {
      throw KvException.notApplied(
          ErrorCode.FORMAT_TOO_NEW,
          "directory %s has format %s of engine %s (expected: <= %s); open it with a newer version"
              .formatted(path, mark.group(3), engine, format));
    }
    return true;
  }

  private static @Nullable Matcher readMark(FileStore files, Path path) throws IOException {
    Path file = path.resolve(MARK);
    if (!files.exists(file)) {
      return null;
    }
    Matcher mark = MARK_PATTERN.matcher(new String(files.readAll(file), StandardCharsets.UTF_8));
    if (!mark.matches() || !checksum(mark.group(1)).equals(mark.group(4))) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED, file + " is corrupt: its format or checksum is invalid");
    }
    return mark;
  }

  private static void removeUnfinished(FileStore files, Path path) throws IOException {
    for (Path file : IgnoredFiles.exclude(files.list(path))) {
      if (!file.endsWith(LOCK) && !file.endsWith(INITIALIZING)) {
        files.delete(file);
      }
    }
  }

  private static void rejectForeignFiles(FileStore files, Path path) throws IOException {
    List<Path> others =
        IgnoredFiles.exclude(files.list(path)).stream()
            .filter(file -> !file.endsWith(LOCK) && !file.endsWith(INITIALIZING + ".new"))
            .toList();
    if (!others.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "directory %s is not a Quoin store and contains other files, such as %s;"
                  .formatted(path, others.get(0).getFileName())
              + " choose an existing store or an empty directory, or run kv salvage if a store has lost its file QUOIN");
    }
  }

  private static String checksum(String body) {
    CRC32C crc = new CRC32C();
    crc.update(body.getBytes(StandardCharsets.UTF_8));
    return "%08x".formatted((int) crc.getValue());
  }

  private static void release(AutoCloseable lock, Path path) throws IOException {
    try {
      lock.close();
    } catch (IOException e) {
      throw e;
    } catch (Exception e) {
      throw new IOException("cannot unlock " + path, e);
    }
  }
}
