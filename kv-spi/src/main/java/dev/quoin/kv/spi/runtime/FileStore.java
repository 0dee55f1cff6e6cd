package dev.quoin.kv.spi.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A file system, which tests can replace to inject faults. Implementations must be thread-safe.
 * Durability follows POSIX: {@link StorageFile#sync} makes a file's contents durable, and {@link
 * #syncDirectory} on its parent makes its name durable.
 *
 * <p>Interrupting a thread never aborts an operation or closes a file, and the interrupt status is
 * preserved. An operation that fails because the disk is full throws {@link DiskFullException}.
 * Neither implementations nor callers may retry a failed sync, because the retry could succeed
 * although data was lost.
 */
public interface FileStore {
  /** The mode in which a file is opened. */
  enum OpenMode {
    /** Opens an existing file for reading. */
    READ,
    /** Opens an existing file for reading and writing. */
    WRITE,
    /** Creates a file, which must not exist yet, for reading and writing. */
    CREATE
  }

  /** Opens a file. The caller must close it, and must not rename it while it is open. */
  StorageFile open(Path file, OpenMode mode) throws IOException;

  /** Returns whether a file or directory exists. */
  boolean exists(Path path);

  /**
   * Returns a value that differs for two files that had the same path, while the first is open.
   * Returns null if the file does not exist or its identity is unknown, which is the default.
   */
  default @Nullable Object fileKey(Path file) {
    return null;
  }

  /** Returns the files and subdirectories of {@code directory}, sorted by name. */
  List<Path> list(Path directory) throws IOException;

  /** Returns the length of a file in bytes. */
  long size(Path file) throws IOException;

  /** Durably creates a directory and any missing parents. Does nothing if it exists. */
  void createDirectories(Path directory) throws IOException;

  /**
   * Creates a directory like {@link #createDirectories}, and restricts a new one to its owner if
   * the file system supports permissions.
   */
  default void createPrivateDirectory(Path directory) throws IOException {
    createDirectories(directory);
  }

  /**
   * Creates an empty file, which must not exist yet, and restricts it to its owner if the file
   * system supports permissions.
   */
  default void createPrivateFile(Path file) throws IOException {
    open(file, OpenMode.CREATE).close();
  }

  /** Deletes a file or an empty directory if it exists. */
  void delete(Path path) throws IOException;

  /** Atomically renames a file, replacing any existing target. */
  void rename(Path from, Path to) throws IOException;

  /** Creates a hard link to an existing file. */
  void link(Path existing, Path link) throws IOException;

  /**
   * Returns whether {@code file} has other hard links, which truncating it would also affect.
   * Returns true if that cannot be determined.
   */
  default boolean hasOtherNames(Path file) throws IOException {
    return true;
  }

  /**
   * Returns whether a file can be deleted, renamed and resized while it is mapped, which Windows
   * forbids. If not, a mapping also holds the file's other hard links, and only {@link
   * StorageFile#mapRegion} gives one that can be released. The default is true.
   */
  default boolean canChangeMappedFiles() {
    return true;
  }

  /** Makes the creations, renames and deletions in {@code directory} durable. */
  void syncDirectory(Path directory) throws IOException;

  /** Returns the number of bytes that can still be written to the disk that holds {@code path}. */
  long usableBytes(Path path) throws IOException;

  /**
   * Locks {@code file} exclusively, creating it if necessary. The lock excludes other processes as
   * well as other callers in this process.
   *
   * @return the lock, which is released when it is closed or the process exits
   * @throws FileInUseException if the file is already locked
   */
  AutoCloseable lock(Path file) throws IOException;

  /**
   * Locks {@code file} against callers of {@link #lock}, without creating or changing any file.
   * Other processes may hold such a lock at the same time. The default implementation locks
   * exclusively.
   *
   * @return the lock, which excludes nothing if the file does not exist
   * @throws FileInUseException if the file is locked exclusively, or by this process
   */
  default AutoCloseable lockShared(Path file) throws IOException {
    return lock(file);
  }

  /** Reads a small file into memory. */
  default byte[] readAll(Path file) throws IOException {
    try (StorageFile opened = open(file, OpenMode.READ)) {
      ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(opened.size()));
      opened.read(content, 0);
      return content.array();
    }
  }

  /**
   * Atomically and durably replaces the contents of a small file. After a crash, the file has
   * either its old or its new contents.
   */
  default void replace(Path file, byte[] content) throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    delete(fresh);
    try (StorageFile opened = open(fresh, OpenMode.CREATE)) {
      opened.write(ByteBuffer.wrap(content), 0);
      opened.sync();
    }
    rename(fresh, file);
    if (directory != null) {
      syncDirectory(directory);
    }
  }
}
