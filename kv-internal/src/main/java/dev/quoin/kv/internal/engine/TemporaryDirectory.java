package dev.quoin.kv.internal.engine;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A private directory that is deleted with its contents when it is closed or the JVM exits. */
public final class TemporaryDirectory implements AutoCloseable {
  private final Path path;
  private final Thread exitHook = new Thread(this::delete, "quoin-cleanup");

  private TemporaryDirectory(Path path) {
    this.path = path;
  }

  /**
   * Creates a directory.
   *
   * @throws KvException {@code IO_ERROR} if that fails
   */
  public static TemporaryDirectory create(String prefix) {
    try {
      TemporaryDirectory directory = new TemporaryDirectory(Files.createTempDirectory(prefix));
      Runtime.getRuntime().addShutdownHook(directory.exitHook);
      return directory;
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR, "cannot create a temporary directory: " + e, e);
    }
  }

  public Path path() {
    return path;
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(exitHook);
    } catch (IllegalStateException e) {
      // The JVM is exiting, and the hook deletes the directory.
      return;
    }
    delete();
  }

  private void delete() {
    try (Stream<Path> files = Files.walk(path)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | UncheckedIOException e) {
      System.getLogger(TemporaryDirectory.class.getName())
          .log(Level.WARNING, "cannot delete " + path, e);
    }
  }
}
