package dev.quoin.kv.spi.event;

import dev.quoin.kv.KvException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Logs the events that need an operator's attention. */
final class LoggingStorageListener implements StorageListener {
  /** A task that keeps failing is retried every second, so this logs it about once a minute. */
  private static final int REPEAT_INTERVAL = 64;

  private String lastMessage = "";
  private long repeats;

  @Override
  public void damaged(String place) {
    log(Level.ERROR, "Damage detected (kv verify lists the affected keys): " + place, null);
  }

  @Override
  public void tailCut(String file, long bytes) {
    log(
        Level.WARNING,
        "Recovery cut %s bytes of unsynced writes from %s".formatted(bytes, file),
        null);
  }

  @Override
  public void indexMemoryLow(long indexBytes, long limitBytes) {
    log(
        Level.WARNING,
        "The index uses %s of its %s bytes of memory; at the limit, writes of new keys fail"
            .formatted(indexBytes, limitBytes),
        null);
  }

  @Override
  public void backgroundFailed(Throwable error) {
    log(Level.WARNING, "A background task of the store failed: " + error, error);
  }

  @Override
  public void deviceFailed(Path directory, KvException failure) {
    log(Level.ERROR, "The store at " + directory + " rejects writes until it is reopened", failure);
  }

  @Override
  public void hint(String message) {
    log(Level.WARNING, message, null);
  }

  private void log(Level level, String message, @Nullable Throwable cause) {
    if (isDue(message)) {
      System.getLogger("dev.quoin.kv.storage").log(level, message, cause);
    }
  }

  private synchronized boolean isDue(String message) {
    repeats = message.equals(lastMessage) ? repeats + 1 : 0;
    lastMessage = message;
    return repeats % REPEAT_INTERVAL == 0;
  }
}
