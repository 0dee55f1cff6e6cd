package dev.quoin.kv.spi.storage;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Detects that an open {@link EngineDirectory} was removed, moved or replaced. Thread-safe.
 *
 * <p>POSIX lets a process write and sync deleted files without an error, although nobody can open
 * them again. An engine or a log should therefore run this check with each sync, and treat its
 * failure as a failed sync.
 */
public final class RemovalCheck {
  private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  private final FileStore files;
  private final Clock clock;
  private final Path directory;
  private final @Nullable Object ownLock;
  private final @Nullable Object ownDirectory;
  private volatile long passedAt;

  /** Creates the check for a directory that the caller has locked. */
  public RemovalCheck(Platform platform, Path directory) {
    this.files = platform.files();
    this.clock = platform.clock();
    this.directory = directory;
    this.ownLock = lockFile();
    this.ownDirectory = files.fileKey(directory);
    this.passedAt = clock.nanos();
  }

  /**
   * Checks the directory, unless it passed a check within the last second. Most calls thus only
   * read the clock.
   *
   * @throws IOException if the directory no longer holds the caller's store
   */
  public void run() throws IOException {
    long now = clock.nanos();
    if (now - passedAt < INTERVAL_NANOS) {
      return;
    }
    if (!isMarked() || isAnotherStore()) {
      throw new IOException("the directory was removed or replaced while open: " + directory);
    }
    passedAt = now;
  }

  /** In this order, because a new store gets its marker before it loses the other file. */
  private boolean isMarked() {
    return files.exists(directory.resolve(EngineDirectory.INITIALIZING))
        || files.exists(directory.resolve(EngineDirectory.MARK));
  }

  /**
   * Prefers the lock file, because some file systems renumber directories. A checkpoint has none.
   */
  private boolean isAnotherStore() {
    Object lock = lockFile();
    return lock == null
        ? !Objects.equals(files.fileKey(directory), ownDirectory)
        : ownLock != null && !lock.equals(ownLock);
  }

  private @Nullable Object lockFile() {
    return files.fileKey(directory.resolve(EngineDirectory.LOCK));
  }
}
