package dev.quoin.kv.bench.torture;

import dev.quoin.kv.bench.workload.Directories;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A file system of its own, with the data of one node, that can be filled to the last byte. */
final class SmallDisk {
  /** What one node needs to work for a while, and what can still be filled soon. */
  private static final long LEAST_BYTES = 512L << 20;

  private static final long MAX_BYTES = 8L << 30;

  private final Path directory;
  private final Path filler;

  /**
   * Takes a directory that is there.
   *
   * @throws IOException if it is not on a small file system
   */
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
    if (bytes < LEAST_BYTES || bytes > MAX_BYTES) {
      throw new IOException(
          "--small-disk: the file system of %s has %s MiB (expected: %s to %s)"
              .formatted(directory, bytes >> 20, LEAST_BYTES >> 20, MAX_BYTES >> 20));
    }
  }

  /** Returns where the node has its data. */
  Path data() {
    return directory.resolve("data");
  }

  /** Leaves no room for anybody. */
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
      // That is what was wanted.
    }
  }

  void free() throws IOException {
    Files.deleteIfExists(filler);
  }

  /** Leaves the directory as it was. */
  void clear() throws IOException {
    free();
    Directories.remove(data());
  }
}
