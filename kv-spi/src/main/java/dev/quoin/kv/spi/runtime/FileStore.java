package dev.quoin.kv.spi.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * A file system. Thread-safe. What becomes durable when is said as by POSIX: the content of a file
 * by {@link StorageFile#sync}, its name by {@link #syncDirectory} of the directory it stands in.
 *
 * <p>An interrupt of the calling thread never disturbs an operation or a file; the thread's
 * interrupt status is kept. What fails because the disk is full throws {@link DiskFullException}. A
 * sync that failed is never repeated, here or by anybody: the next one would succeed without what
 * was lost.
 */
public interface FileStore {
  /** How a file is opened. */
  enum OpenMode {
    /** An existing file, to be read. */
    READ,
    /** An existing file, to be read and written. */
    WRITE,
    /** A file that does not exist, to be read and written. */
    CREATE
  }

  /** Opens a file, which the caller closes. An open file is not renamed. */
  StorageFile open(Path file, OpenMode mode) throws IOException;

  /** Returns whether there is a file or directory of this name. */
  boolean exists(Path path);

  /** Returns the files and directories in {@code directory}, ordered by name. */
  List<Path> list(Path directory) throws IOException;

  /** Returns the length of a file. */
  long size(Path file) throws IOException;

  /** Makes a directory, and those it stands in, durably; does nothing if it exists. */
  void createDirectories(Path directory) throws IOException;

  /**
   * As {@link #createDirectories}; a new one is for its owner only, where the file system can say
   * so.
   */
  default void createPrivateDirectory(Path directory) throws IOException {
    createDirectories(directory);
  }

  /** Removes a file or an empty directory; does nothing if there is none. */
  void delete(Path path) throws IOException;

  /** Gives a file another name in one step, replacing what had that name. */
  void rename(Path from, Path to) throws IOException;

  /** Gives a file a second name. */
  void link(Path existing, Path link) throws IOException;

  /**
   * Returns whether the content of {@code file} can also be reached by another name, so that
   * cutting the file would take it from somebody else; true if that cannot be told.
   */
  default boolean hasOtherNames(Path file) throws IOException {
    return true;
  }

  /** Makes the names in {@code directory} durable. */
  void syncDirectory(Path directory) throws IOException;

  /** Returns how many bytes can still be written to the disk on which {@code path} is. */
  long usableBytes(Path path) throws IOException;

  /**
   * Takes hold of {@code file}, which is made if need be, against every other process and every
   * other holder in this one.
   *
   * @return the hold, which ends when it is closed or the process ends
   * @throws FileInUseException if somebody else has it, with who if that can be told
   */
  AutoCloseable lock(Path file) throws IOException;

  /** Returns the content of a small file. */
  default byte[] readAll(Path file) throws IOException {
    try (StorageFile opened = open(file, OpenMode.READ)) {
      ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(opened.size()));
      opened.read(content, 0);
      return content.array();
    }
  }

  /**
   * Gives a small file a new content durably and in one step: after a crash it has the old content
   * or the new one.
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
