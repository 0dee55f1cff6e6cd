package dev.quoin.kv.opener;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.wire.FallbackSupplier;
import dev.quoin.kv.spi.transport.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Credentials whose password or token is the first line of a file, read again for each connection.
 * While the file is missing or empty, as it may be during its replacement, the last credentials
 * stay in use until a node rejects them. A pipe is read only once. Thread-safe.
 */
public final class CredentialsFile implements FallbackSupplier<Credentials> {
  private static final int MAX_BYTES = 32 << 10;

  private final String user;
  private final Path file;
  private final boolean isRegular;
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private volatile Credentials last;

  /** Reads the password of {@code user}, or a token if {@code user} is empty. */
  CredentialsFile(String user, Path file) {
    this.user = user;
    this.file = file;
    this.isRegular = Files.isRegularFile(file);
    this.last = load(user, file);
  }

  @Override
  public Credentials get() {
    try {
      return current();
    } catch (KvException e) {
      if (!hasWarned.getAndSet(true)) {
        System.getLogger(CredentialsFile.class.getName())
            .log(
                System.Logger.Level.WARNING,
                "using the previous credentials, because " + e.getMessage());
      }
      return last;
    }
  }

  @Override
  public Credentials current() {
    if (isRegular) {
      last = load(user, file);
      hasWarned.set(false);
    }
    return last;
  }

  private static Credentials load(String user, Path file) {
    try {
      String line = read(file);
      return user.isEmpty()
          ? Credentials.ofToken(requireSecret(line.strip(), file.toString()))
          : new Credentials(user, line);
    } catch (IOException e) {
      String problem = e instanceof NoSuchFileException ? "does not exist" : "cannot be read: " + e;
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "the credentials file " + file + " " + problem, e);
    }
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
    return requireSecret(TextFile.decode(in.readNBytes(MAX_BYTES)).split("\\R", 2)[0], source);
  }

  private static String requireSecret(String line, String source) {
    if (line.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the first line of " + source + " is empty; it must contain the password or token");
    }
    return line;
  }
}
