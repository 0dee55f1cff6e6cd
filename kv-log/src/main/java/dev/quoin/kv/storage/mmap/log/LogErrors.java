package dev.quoin.kv.storage.mmap.log;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FailureLatch;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Latches the first failed append or sync. After it, the state of the page cache is unknown, so the
 * log rejects appends and syncs until it is reopened. A full disk is not latched: the rejected
 * record is not in the log, and later appends may succeed.
 */
final class LogErrors {
  private final FailureLatch latch;
  private final String log;

  LogErrors(Path directory) {
    this.log = "log " + directory;
    this.latch = new FailureLatch(log);
  }

  boolean isLatched() {
    return latch.failure() != null;
  }

  /** Latches a failed sync of any file or directory of the log. */
  void latchSync(IOException cause) {
    latch.set(translate(cause, Outcome.IN_DOUBT, "cannot sync " + log));
  }

  /** Translates and returns a failure, latching it unless the disk is merely full. */
  KvException latch(IOException cause, Outcome outcome, String what) {
    if (cause instanceof DiskFullException) {
      return translate(cause, Outcome.NOT_APPLIED, what);
    }
    KvException failure = translate(cause, outcome, what);
    latch.set(failure);
    return failure;
  }

  void check(Outcome outcome) {
    latch.check(outcome);
  }

  static KvException translate(IOException cause, Outcome outcome, String what) {
    return new KvException(
        DiskFullException.codeOf(cause), outcome, what + ": " + cause.getMessage(), cause);
  }

  static KvException damaged(Path file, long position, String why) {
    return KvException.notApplied(
        ErrorCode.DAMAGED, "%s is damaged at position %s: %s".formatted(file, position, why));
  }
}
