package dev.quoin.kv.bench.torture;

import dev.quoin.kv.bench.run.Directories;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A small, dedicated file system that holds one node's data and can be filled completely. */
final class SmallDisk {
  /**
   * The size limits: large enough for a node to run for a while, and small enough to fill quickly.
   */
  private static final long MIN_BYTES = 512L << 20;

  private static final long MAX_BYTES = 8L << 30;

  private final Path directory;
  private final Path filler;

  /** Uses an existing directory, which must be empty and on a file system of suitable size. */
  SmallDisk(Path directory) throws IOException {
    try (Stream<Path> content = Files.list(directory)) {
      if (content.findAny().isPresent()) {
        throw new IOException("--small-disk: " + directory + " is not empty");
      }
    }
    this.directory = directory.toAbsolutePath();
    this.filler = this.directory.resolve("filler");
    FileStore store = Files.getFileStore(directory);
    long bytes = store.getTotalSpace();
    if (bytes < MIN_BYTES || bytes > MAX_BYTES) {
      throw new IOException(
          "--small-disk: the file system of %s has %s MiB (expected: %s to %s)"
              .formatted(directory, bytes >> 20, MIN_BYTES >> 20, MAX_BYTES >> 20));
    }
  }

  Path data() {
    return directory.resolve("data");
  }

  /** Fills all free space. */
  void fill() throws IOException {
    try (OutputStream out = Files.newOutputStream(filler)) {
      for (int size = 1 << 20; size > 0; size >>= 4) {
        fill(out, new byte[size]);
      }
    }
  }

  private static void fill(OutputStream out, byte[] piece) {
    try {
      while (true) {
        out.write(piece);
      }
    } catch (IOException full) {
      // Expected: the disk is full.
    }
  }

  void free() throws IOException {
    Files.deleteIfExists(filler);
  }

  /** Removes the filler file and the node's data. */
  void clear() throws IOException {
    free();
    Directories.remove(data());
  }
}
