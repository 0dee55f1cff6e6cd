package dev.quoin.kv.storage.mmap;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Detects that writes have nearly stopped, by comparing the log's size between checks. */
final class IdleDetector {
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private final LongSupplier appended;
  private final long idleBytes;
  private volatile long lastAppended;

  /** The log is idle if {@code appended} grows by at most {@code idleBytes} between checks. */
  IdleDetector(LongSupplier appended, long idleBytes) {
    this.appended = appended;
    this.idleBytes = idleBytes;
    this.lastAppended = appended.getAsLong();
  }

  /** Returns whether the log has been idle since the previous call. */
  boolean checkIdle() {
    long now = appended.getAsLong();
    boolean quiet = now - lastAppended <= idleBytes;
    lastAppended = now;
    return quiet;
  }
}
