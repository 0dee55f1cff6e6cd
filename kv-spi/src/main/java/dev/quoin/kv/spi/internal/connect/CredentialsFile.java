package dev.quoin.kv.spi.internal.connect;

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
  public CredentialsFile(String user, Path file) throws IOException {
    this.user = user;
    this.file = file;
    this.isRegular = Files.isRegularFile(file);
    this.last = new Credentials(user, firstLine(file));
  }

  @Override
  public Credentials get() {
    try {
      if (isRegular) {
        last = new Credentials(user, firstLine(file));
      }
    } catch (IOException e) {
      System.getLogger(CredentialsFile.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "cannot read {0}, so the previous credentials stay in use: {1}",
              file,
              e.toString());
    }
    return last;
  }

  /** Uses a stream, because a FileStore cannot read a pipe. */
  private static String firstLine(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String line = StoreSettings.decode(in.readNBytes(MAX_BYTES)).split("\\R", 2)[0];
      if (line.isEmpty()) {
        throw new IOException("the first line is empty; it must contain the password or token");
      }
      return line;
    }
  }
}
