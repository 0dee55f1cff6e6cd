package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Reports a device failure if the data directory is removed. Writes to open files would still
 * succeed after that, but would be lost when the process exits.
 */
final class DirectoryMonitor implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final Path directory;
  private final Platform platform;
  private final StorageListener listener;
  private Scheduler.Cancellable next;
  private boolean closed;

  DirectoryMonitor(Path directory, Platform platform, StorageListener listener) {
    this.directory = directory;
    this.platform = platform;
    this.listener = listener;
    this.next = platform.scheduler().schedule(this::check, PERIOD);
  }

  private void check() {
    boolean directoryExists = platform.files().exists(directory);
    synchronized (this) {
      if (closed) {
        return;
      }
      if (directoryExists) {
        next = platform.scheduler().schedule(this::check, PERIOD);
        return;
      }
    }
    listener.deviceFailed(
        directory,
        new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "the directory was removed"));
  }

  @Override
  public synchronized void close() {
    closed = true;
    next.cancel();
  }
}
