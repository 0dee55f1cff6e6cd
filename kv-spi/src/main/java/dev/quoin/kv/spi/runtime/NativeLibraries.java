package dev.quoin.kv.spi.runtime;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.time.Instant;

/**
 * Loads native libraries that a dependency extracts from its jar. The files go into a private
 * directory under {@code java.io.tmpdir} that is deleted as soon as they are loaded, so a killed
 * process leaves nothing behind. Windows cannot delete a loaded library, even on exit. There the
 * directory stays until a later load by the same user finds it more than a day old.
 */
public final class NativeLibraries {
  private static final String PREFIX = "quoin-native-";

  /** A younger directory may belong to a process that has not loaded its libraries yet. */
  private static final Duration STALE_AGE = Duration.ofDays(1);

  private NativeLibraries() {}

  /** Extracts and loads the libraries of one dependency. */
  @FunctionalInterface
  public interface Loader {
    /** Extracts the libraries into {@code directory} and loads them. The files are then deleted. */
    void loadFrom(Path directory) throws IOException;
  }

  /**
   * Loads the native libraries of the dependency named {@code owner}.
   *
   * @throws KvException {@code UNSUPPORTED} if they cannot be extracted or loaded
   */
  public static void load(String owner, Loader loader) {
    try {
      Path directory = Files.createTempDirectory(PREFIX);
      try {
        if (WindowsFileStore.IS_WINDOWS) {
          removeStaleSiblings(directory);
        }
        loader.loadFrom(directory);
      } finally {
        remove(directory);
      }
    } catch (IOException | LinkageError | RuntimeException e) {
      throw failure(owner, e);
    }
  }

  /** Returns the {@code UNSUPPORTED} exception for a failed load, with a one-line message. */
  public static KvException failure(String owner, Throwable cause) {
    Throwable root = cause;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return KvException.notApplied(
        ErrorCode.UNSUPPORTED,
        ("cannot load the native library of %s for %s on %s: %s; check that java.io.tmpdir (%s)"
                + " has free space and allows execution, or set another directory with"
                + " -Djava.io.tmpdir=…")
            .formatted(
                owner,
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                root.toString().lines().findFirst().orElse(""),
                System.getProperty("java.io.tmpdir")),
        cause);
  }

  /** Removes what earlier processes left. The new directory supplies the user and the time. */
  static void removeStaleSiblings(Path fresh) {
    try (DirectoryStream<Path> siblings =
        Files.newDirectoryStream(fresh.resolveSibling("."), PREFIX + "*")) {
      UserPrincipal user = Files.getOwner(fresh);
      Instant cutoff = Files.getLastModifiedTime(fresh).toInstant().minus(STALE_AGE);
      for (Path sibling : siblings) {
        removeIfStale(sibling, user, cutoff);
      }
    } catch (IOException | DirectoryIteratorException e) {
      logLeftover(fresh.resolveSibling(PREFIX), e);
    }
  }

  private static void removeIfStale(Path directory, UserPrincipal user, Instant cutoff) {
    try {
      BasicFileAttributes found =
          Files.readAttributes(directory, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      // A junction is both a directory and "other".
      if (found.isDirectory()
          && !found.isOther()
          && found.lastModifiedTime().toInstant().isBefore(cutoff)
          && Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(user)) {
        remove(directory);
      }
    } catch (IOException | DirectoryIteratorException e) {
      logLeftover(directory, e);
    }
  }

  private static void logLeftover(Path path, Exception cause) {
    System.getLogger(NativeLibraries.class.getName())
        .log(System.Logger.Level.DEBUG, "cannot clean up " + path, cause);
  }

  /** Deletes what it can. A library that a process has loaded stays on Windows. */
  private static void remove(Path directory) throws IOException {
    try (DirectoryStream<Path> unpacked = Files.newDirectoryStream(directory)) {
      for (Path file : unpacked) {
        file.toFile().delete();
      }
    }
    directory.toFile().delete();
  }
}
