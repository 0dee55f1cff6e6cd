package dev.quoin.kv.opener;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * Credentials whose password or token is the first line of a file, read again for each connection.
 * While the file is missing or empty, as it may be during its replacement, the last credentials
 * stay in use. A pipe is read only once. Thread-safe.
 */
public final class CredentialsFile implements Supplier<Credentials> {
  private static final int MAX_BYTES = 32 << 10;

  private final String user;
  private final Path file;
  private final boolean isRegular;
  private volatile Credentials last;

  /** Reads the password of {@code user}, or a token if {@code user} is empty. */
  CredentialsFile(String user, Path file) throws IOException {
    this.user = user;
    this.file = file;
    this.isRegular = Files.isRegularFile(file);
    this.last = new Credentials(user, read(file));
  }

  @Override
  public Credentials get() {
    try {
      if (isRegular) {
        last = new Credentials(user, read(file));
      }
    } catch (IOException | KvException e) {
      System.getLogger(CredentialsFile.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "cannot read {0}, so the previous credentials stay in use: {1}",
              file,
              e.toString());
    }
    return last;
  }

  /** Returns the secret in a file. Uses a stream, because a FileStore cannot read a pipe. */
  public static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return firstLine(in, file.toString());
    }
  }

  /**
   * Returns the first line of {@code source}, or throws {@code INVALID_ARGUMENT} if it is empty.
   */
  public static String firstLine(InputStream in, String source) throws IOException {
    String line = StoreOpener.decode(in.readNBytes(MAX_BYTES)).split("\\R", 2)[0];
    if (line.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the first line of " + source + " is empty; it must contain the password or token");
    }
    return line;
  }
}
