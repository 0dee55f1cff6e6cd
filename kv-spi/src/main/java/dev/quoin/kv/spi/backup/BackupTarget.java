package dev.quoin.kv.spi.backup;

import dev.quoin.kv.Bytes;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Storage for backup files, such as a directory or an S3 bucket. Implementations must be
 * thread-safe. Every method may block, but only for a bounded time. {@code toString} should
 * describe the location without revealing secrets.
 *
 * <p>A file is identified by a folder and a name, both made of {@code A-Z a-z 0-9 . _ -}. Folders
 * do not nest and need not be created. Most files are a few MiB at most, and none exceeds 64 MiB.
 *
 * <p>Report every failure as a {@link dev.quoin.kv.KvException}. The caller retries {@code
 * UNAVAILABLE}, {@code DEADLINE_EXCEEDED}, {@code OVERLOADED}, {@code IO_ERROR} and {@code
 * NO_SPACE}, so a target need not retry. All other codes are permanent, such as {@code FORBIDDEN},
 * or {@code NOT_FOUND} for a missing bucket.
 */
public interface BackupTarget extends AutoCloseable {

  /**
   * Atomically writes a file, replacing any file of the same name. The file is durable on return. A
   * failed write must never leave a partial file.
   */
  void write(String folder, String name, Bytes content);

  /** Returns the contents of a file, or null if it does not exist. */
  @Nullable Bytes read(String folder, String name);

  /** Returns the name and the length in bytes of every file in a folder. */
  SortedMap<String, Long> list(String folder);

  /** Deletes a file if it exists. */
  void delete(String folder, String name);

  /** Releases connections and threads. Idempotent. */
  @Override
  default void close() {}
}
