package dev.quoin.kv.spi.backup;

import dev.quoin.kv.Bytes;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A place for the files of backups, such as a directory or a bucket. Thread-safe; every method
 * blocks, for a bounded time. {@code toString} names the place for people, without secrets.
 *
 * <p>A file is named by a folder and a name, both made of {@code A-Z a-z 0-9 . _ -}. Folders do not
 * nest, and need not be created. Most files have a few MiB at most, and none more than 64 MiB.
 *
 * <p>Every failure is a {@link dev.quoin.kv.KvException}. The caller retries UNAVAILABLE,
 * DEADLINE_EXCEEDED, OVERLOADED, IO_ERROR and NO_SPACE, so a target need not. All other codes, such
 * as FORBIDDEN and NOT_FOUND for a missing bucket, are final.
 */
public interface BackupTarget extends AutoCloseable {

  /**
   * Writes a file, replacing one of the same name. It is durable on return. After a failure it is
   * there whole or not at all.
   */
  void write(String folder, String name, Bytes content);

  /** Returns the content of a file, or null if there is no such file. */
  @Nullable Bytes read(String folder, String name);

  /** Returns the names of all files in a folder, with their lengths in bytes. */
  SortedMap<String, Long> list(String folder);

  /** Removes a file; does nothing if there is none. */
  void delete(String folder, String name);

  /** Releases connections and threads. May be called twice. */
  @Override
  default void close() {}
}
