package dev.quoin.kv.consensus.replica.snapshot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.spi.internal.IgnoredFiles;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A replica's data directory, which holds its engine and any snapshots in transfer.
 *
 * <pre>
 *   current       names the active engine-N; replaced atomically
 *   current-N-differs  marks engine-N as different from the majority
 *   engine-N      the active engine
 *   engine-N+1    a snapshot that is being received
 *   engine-blank  an empty stand-in for an active engine that does not open
 *   snapshot-M    a checkpoint that is being sent
 * </pre>
 *
 * A received snapshot becomes active atomically in {@link #adopt}, so a partial one is never
 * visible. Opening the directory removes whatever a crash left behind. Not thread-safe.
 */
public final class ReplicaDirectory {
  private static final Bytes CURRENT = Bytes.utf8("current");
  private static final String ENGINE = "engine-";
  private static final String SNAPSHOT = "snapshot-";
  private static final String DELETED_SUFFIX = ".gone";

  /** The disk space that a snapshot leaves free for the active engine and the log. */
  static final long MIN_FREE_BYTES = 64L << 20;

  private final FileStore files;
  private final Path root;
  private volatile long number;

  private ReplicaDirectory(FileStore files, Path root, long number) {
    this.files = files;
    this.root = root;
    this.number = number;
  }

  /**
   * Opens or creates the directory, and removes inactive engines and checkpoints.
   *
   * @throws KvException DAMAGED, FORMAT_TOO_NEW or IO_ERROR
   */
  public static ReplicaDirectory open(FileStore files, Path root) {
    try {
      files.createDirectories(root);
      Path current = root.resolve(CURRENT.toUtf8());
      long number = 1;
      if (files.exists(current)) {
        number = MetaRecord.open(CURRENT, UnsafeBytes.wrap(files.readAll(current))).getLong();
      }
      ReplicaDirectory home = new ReplicaDirectory(files, root, number);
      home.removeOthers();
      return home;
    } catch (IOException e) {
      throw failed(root, e);
    }
  }

  /** Returns the directory of the active engine. */
  public Path engine() {
    return root.resolve(ENGINE + number);
  }

  /** Returns the directory of an empty engine that stands in for the active one. */
  Path blank() {
    return root.resolve(ENGINE + "blank");
  }

  /** Returns the file that marks the active engine as different from the other replicas. */
  private Path differenceMark() {
    return root.resolve(CURRENT.toUtf8() + "-" + number + "-differs");
  }

  /** Returns whether a comparison has found that the active engine differs from the majority. */
  public boolean isMarkedAsDiffering() {
    return files.exists(differenceMark());
  }

  /** Durably marks the active engine as different from the majority, until it is replaced. */
  public void markAsDiffering() throws IOException {
    files.replace(differenceMark(), new byte[0]);
  }

  /** Returns the history file. The "current" prefix makes older releases delete it too. */
  public Path history() {
    return root.resolve(CURRENT.toUtf8() + "-history");
  }

  /** Returns the directory for an outgoing checkpoint. */
  Path snapshot(long id) {
    return root.resolve(SNAPSHOT + Long.toUnsignedString(id));
  }

  /** Removes the remains of an earlier transfer, and returns the directory for a new one. */
  Path clearIncoming() throws IOException {
    remove(incoming());
    return incoming();
  }

  /** Returns the directory of the snapshot that is being received. */
  Path incoming() {
    return root.resolve(ENGINE + (number + 1));
  }

  /**
   * Makes the received snapshot the active engine. The snapshot must be durable and the old engine
   * closed.
   *
   * @throws KvException IO_ERROR (IN_DOUBT); a restart then finds either the old or the new engine
   */
  public void adopt() {
    try {
      long next = number + 1;
      ByteBuffer fields = ByteBuffer.allocate(Long.BYTES).putLong(next);
      files.replace(root.resolve(CURRENT.toUtf8()), MetaRecord.seal(CURRENT, fields).toByteArray());
      Path old = engine();
      Path mark = differenceMark();
      number = next;
      remove(old);
      remove(blank());
      if (files.exists(mark)) {
        files.delete(mark);
      }
    } catch (IOException e) {
      throw KvException.inDoubt(
          ErrorCode.IO_ERROR, "cannot switch to the received snapshot in " + root, e);
    }
  }

  /** Removes a directory and its files, if it exists. Does not descend into subdirectories. */
  void remove(Path directory) throws IOException {
    remove(files, directory);
  }

  private static void remove(FileStore files, Path directory) throws IOException {
    if (files.exists(directory)) {
      for (Path file : files.list(directory)) {
        files.delete(file);
      }
      files.delete(directory);
    }
  }

  /**
   * Deletes this directory, which must no longer be in use. It is renamed first, so deletion
   * appears atomic; {@link #removeLeftovers} cleans up after a crash.
   *
   * @throws KvException IO_ERROR (IN_DOUBT)
   */
  public void destroy() {
    try {
      Path deleted = root.resolveSibling(root.getFileName() + DELETED_SUFFIX);
      files.rename(root, deleted);
      removeDeleted(files, deleted);
    } catch (IOException e) {
      throw KvException.inDoubt(ErrorCode.IO_ERROR, "cannot remove " + root, e);
    }
  }

  /** Removes the partly deleted replica directories in {@code directory}. */
  public static void removeLeftovers(FileStore files, Path directory) throws IOException {
    for (Path home : IgnoredFiles.exclude(files.list(directory))) {
      if (home.getFileName().toString().endsWith(DELETED_SUFFIX)) {
        removeDeleted(files, home);
      }
    }
  }

  private static void removeDeleted(FileStore files, Path home) throws IOException {
    for (Path path : files.list(home)) {
      if (path.getFileName().toString().startsWith(CURRENT.toUtf8())
          || IgnoredFiles.matches(path)) {
        files.delete(path);
      } else {
        remove(files, path);
      }
    }
    files.delete(home);
  }

  /**
   * Throws NO_SPACE unless {@code minFreeBytes} remain after a snapshot has taken {@code bytes}.
   */
  void checkRoom(long bytes, long minFreeBytes) throws IOException {
    long usable = files.usableBytes(root);
    if (usable - bytes < minFreeBytes) {
      throw KvException.notApplied(
          ErrorCode.NO_SPACE,
          "not enough disk space for a snapshot in %s: it needs %s more MiB, %s MiB are free, and %s MiB must stay free"
              .formatted(root, bytes >> 20, usable >> 20, minFreeBytes >> 20));
    }
  }

  FileStore files() {
    return files;
  }

  private void removeOthers() throws IOException {
    for (Path path : files.list(root)) {
      String name = path.getFileName().toString();
      boolean isEngineOrSnapshot = name.startsWith(ENGINE) || name.startsWith(SNAPSHOT);
      if (isEngineOrSnapshot && !path.equals(engine())) {
        remove(path);
      }
    }
  }

  static KvException failed(Path where, IOException e) {
    return KvException.notApplied(DiskFullException.codeOf(e), where + ": " + e, e);
  }
}
