package dev.quoin.kv.consensus.replica.snapshot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The directory of one replica's data: its engine, and what is under way to take its place.
 *
 * <pre>
 *   current       which engine-N counts: replaced in one step
 *   engine-N      the engine
 *   engine-N+1    a state that is being received
 *   snapshot-M    a checkpoint that is being sent
 * </pre>
 *
 * A state that is received is nothing until {@link #adopt}, and everything afterwards: there is no
 * moment at which half of it could be read. What else a crash leaves behind is removed on opening.
 * For one thread at a time.
 */
public final class ReplicaDirectory {
  private static final Bytes CURRENT = Bytes.utf8("current");
  private static final String ENGINE = "engine-";
  private static final String SNAPSHOT = "snapshot-";
  private static final String GONE = ".gone";

  private final FileStore files;
  private final Path root;
  private volatile long number;

  private ReplicaDirectory(FileStore files, Path root, long number) {
    this.files = files;
    this.root = root;
    this.number = number;
  }

  /**
   * Opens a home, which is made if there is none, and removes what does not count.
   *
   * @throws KvException DAMAGED, FORMAT_TOO_NEW, IO_ERROR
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

  /** Returns the directory of the engine that counts. */
  public Path engine() {
    return root.resolve(ENGINE + number);
  }

  /**
   * Returns the file of the saved history. Earlier releases delete it with the home, by its prefix.
   */
  public Path history() {
    return root.resolve(CURRENT.toUtf8() + "-history");
  }

  /** Returns the directory of a checkpoint to be sent. */
  Path snapshot(long id) {
    return root.resolve(SNAPSHOT + Long.toUnsignedString(id));
  }

  /** Removes whatever an attempt to receive a state has left; returns where another one may go. */
  Path vacate() throws IOException {
    remove(incoming());
    return incoming();
  }

  /** Returns the directory of a state that is being received. */
  Path incoming() {
    return root.resolve(ENGINE + (number + 1));
  }

  /**
   * Lets the state that was received, which is durable, take the place of the engine, which is
   * closed.
   *
   * @throws KvException IO_ERROR (IN_DOUBT): a restart finds the one or the other
   */
  public void adopt() {
    try {
      long next = number + 1;
      ByteBuffer fields = ByteBuffer.allocate(Long.BYTES).putLong(next);
      files.replace(root.resolve(CURRENT.toUtf8()), MetaRecord.seal(CURRENT, fields).toByteArray());
      Path old = engine();
      number = next;
      remove(old);
    } catch (IOException e) {
      throw KvException.inDoubt(ErrorCode.IO_ERROR, "cannot adopt a state in " + root, e);
    }
  }

  /** Removes a directory of files, if it is there. */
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
   * Removes the home with all that is in it; nobody uses it any more. It is gone at once, whenever
   * this ends: what is left behind is for {@link #removeLeftovers}.
   *
   * @throws KvException IO_ERROR (IN_DOUBT)
   */
  public void destroy() {
    try {
      Path gone = root.resolveSibling(root.getFileName() + GONE);
      files.rename(root, gone);
      removeGone(files, gone);
    } catch (IOException e) {
      throw KvException.inDoubt(ErrorCode.IO_ERROR, "cannot remove " + root, e);
    }
  }

  /** Removes what is left of homes in a directory that were destroyed. */
  public static void removeLeftovers(FileStore files, Path directory) throws IOException {
    for (Path home : files.list(directory)) {
      if (home.getFileName().toString().endsWith(GONE)) {
        removeGone(files, home);
      }
    }
  }

  private static void removeGone(FileStore files, Path home) throws IOException {
    for (Path path : files.list(home)) {
      if (path.getFileName().toString().startsWith(CURRENT.toUtf8())) {
        files.delete(path);
      } else {
        remove(files, path);
      }
    }
    files.delete(home);
  }

  FileStore files() {
    return files;
  }

  private void removeOthers() throws IOException {
    for (Path path : files.list(root)) {
      String name = path.getFileName().toString();
      boolean ours = name.startsWith(ENGINE) || name.startsWith(SNAPSHOT);
      if (ours && !path.equals(engine())) {
        remove(path);
      }
    }
  }

  static KvException failed(Path where, IOException e) {
    return KvException.notApplied(DiskFullException.codeOf(e), where + ": " + e, e);
  }
}
