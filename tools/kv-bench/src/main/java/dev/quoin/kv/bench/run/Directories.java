package dev.quoin.kv.bench.run;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates, measures and removes directory trees. */
public final class Directories {
  private static final Duration STABLE_TIMEOUT = Duration.ofSeconds(20);

  private Directories() {}

  /** Creates a temporary directory in {@code parent}, or in the current directory if it is null. */
  public static Path temporary(@Nullable Path parent) throws IOException {
    Path base = parent != null ? parent : Path.of("").toAbsolutePath();
    Files.createDirectories(base);
    return Files.createTempDirectory(base, "kv-bench-").toAbsolutePath();
  }

  /** Removes a directory and its contents, if it exists. Shutdown hooks may race to do so. */
  public static synchronized void remove(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    List<Path> paths;
    try (Stream<Path> walk = Files.walk(directory)) {
      paths = walk.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path path : paths) {
      Files.deleteIfExists(path);
    }
  }

  /**
   * Writes the modified pages of all files to the disk. Another process must own them, because
   * closing a file releases this process's locks on it.
   */
  public static void flush(Path directory) throws IOException {
    try (Stream<Path> walk = Files.walk(directory)) {
      for (Path file : walk.filter(Files::isRegularFile).toList()) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
          channel.force(false);
        }
      }
    }
  }

  /** Returns the total length of all files in a directory tree. */
  public static long apparentBytes(Path directory) throws IOException {
    try (Stream<Path> walk = Files.walk(directory)) {
      return walk.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    } catch (UncheckedIOException e) {
      // The store deleted a file during the walk, so start over.
      if (e.getCause() instanceof NoSuchFileException) {
        return apparentBytes(directory);
      }
      throw e;
    }
  }

  /** Waits until the total file size has been stable for a period, but at most 20 seconds. */
  public static void awaitStableSize(Path directory, Duration period)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    long since = begun;
    long bytes = apparentBytes(directory);
    while (System.nanoTime() - since < period.toNanos()
        && System.nanoTime() - begun < STABLE_TIMEOUT.toNanos()) {
      Thread.sleep(period.toMillis() / 10);
      long now = apparentBytes(directory);
      if (now != bytes) {
        bytes = now;
        since = System.nanoTime();
      }
    }
  }

  /**
   * Returns the disk space that the contents of all files take, or NaN if it is unknown. Neither
   * holes nor space reserved beyond the end of a file count. Runs {@code du}, because Java has no
   * API for this.
   */
  public static double allocatedBytes(Path directory) throws IOException, InterruptedException {
    String output;
    try {
      output = ChildProcess.output("du", List.of("du", "-ak", directory.toString()));
    } catch (IOException e) {
      // du also fails if the store deletes a file under it, but still prints the others.
      output = String.valueOf(e.getMessage());
    }
    double total = Double.NaN;
    for (Matcher line = Pattern.compile("(?m)(\\d+)\t(.*)$").matcher(output); line.find(); ) {
      File file = new File(line.group(2));
      long bytes = file.isFile() ? Math.min(Long.parseLong(line.group(1)) << 10, file.length()) : 0;
      total = Double.isNaN(total) ? bytes : total + bytes;
    }
    return total;
  }
}
