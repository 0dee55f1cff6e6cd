package dev.quoin.kv.cli.security;

import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.spi.runtime.OwnerOnly;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;

/**
 * Writes keys and certificates atomically, so that a file is never visible with partial content or
 * with broader permissions than intended.
 */
public final class KeyFiles {
  private KeyFiles() {}

  static byte[] pem(String kind, byte[] content) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(kind, lines, kind)
        .getBytes(StandardCharsets.US_ASCII);
  }

  /** Writes a file that only its owner can read. */
  public static void writeSecret(Path file, byte[] content) throws IOException {
    write(file, true, content);
  }

  /** Writes a world-readable file. */
  static void writePublic(Path file, byte[] content) throws IOException {
    write(file, false, content);
  }

  private static void write(Path file, boolean isSecret, byte[] content) throws IOException {
    Path temporary = Files.createTempFile(file.toAbsolutePath().getParent(), ".kv", ".new");
    if (isSecret) {
      OwnerOnly.restrict(temporary);
    } else if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-r--r--"));
    }
    Files.write(temporary, content);
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Fails if one of the files exists, unless {@code replace} is true. */
  static void checkAbsent(boolean replace, Path... files) {
    for (Path file : files) {
      if (Files.exists(file) && !replace) {
        throw new UsageException(
            file + " already exists; use --force to overwrite it, or choose another --dir");
      }
    }
  }
}
