package dev.quoin.kv.spi.runtime;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Distinguishes a full disk from other write failures. The JDK reports ENOSPC only as localized
 * text, so this class checks the free space instead.
 */
final class DiskSpace {
  /** File systems keep some blocks for themselves, so writes fail before free space is zero. */
  private static final long FILE_SYSTEM_RESERVE = 1 << 20;

  private DiskSpace() {}

  /** An idempotent operation that consumes disk space. */
  @FunctionalInterface
  interface Step {
    void run() throws IOException;
  }

  /** Runs a step that writes to {@code path}, throwing DiskFullException if the disk is full. */
  static void runChecked(Path path, Step step) throws IOException {
    try {
      step.run();
    } catch (IOException e) {
      retryUnlessFull(path, 0, e, step);
    }
  }

  /**
   * Handles a failed step that needs {@code bytes} of space. Throws DiskFullException if the disk
   * is full, and otherwise retries once, because space may have been freed since the failure.
   */
  static void retryUnlessFull(Path path, long bytes, IOException failure, Step step)
      throws IOException {
    if (!isGeneric(failure)) {
      throw failure;
    }
    throwIfFull(path, bytes, failure);
    try {
      step.run();
    } catch (IOException e) {
      throwIfFull(path, bytes, e);
      throw e;
    }
  }

  /** Returns whether an error could be ENOSPC, for which the JDK has no specific subclass. */
  private static boolean isGeneric(IOException e) {
    return e.getClass() == IOException.class || e.getClass() == FileSystemException.class;
  }

  private static void throwIfFull(Path path, long bytes, IOException e) throws IOException {
    long usable = usableBytes(path);
    if (usable < bytes + FILE_SYSTEM_RESERVE) {
      throw new DiskFullException(
          "the disk that holds %s is full (%s bytes available)".formatted(path, usable), e);
    }
  }

  /** Returns the usable space on the disk that holds a path, which need not exist yet. */
  static long usableBytes(Path path) throws IOException {
    Path existing = path.toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    // Finding the file store parses the mount table, but only it can detect a full disk.
    long usable = existing.toFile().getUsableSpace();
    return usable > 0 ? usable : Files.getFileStore(existing).getUsableSpace();
  }
}
