package dev.quoin.kv.cluster.shard.log;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.FailureLatch;
import java.nio.ByteBuffer;

/**
 * Appends the records of all groups to the physical log. After the first failure it rejects all
 * writes, because a replica that continued could count an entry or a vote that was never stored.
 * Thread-safe.
 */
final class LogAppender {
  private final FailureLatch latch = new FailureLatch("the shared log");
  private final PhysicalLog log;
  private final SizeEstimator sizes;

  LogAppender(PhysicalLog log, SizeEstimator sizes) {
    this.log = log;
    this.sizes = sizes;
  }

  /** Appends a record and returns its position. */
  long append(ByteBuffer record) {
    return append(record, false);
  }

  /** Appends a record that may stay in memory until the next sync, and returns its position. */
  long appendBuffered(ByteBuffer record) {
    return append(record, true);
  }

  private long append(ByteBuffer record, boolean mayBuffer) {
    check(Outcome.NOT_APPLIED);
    int bytes = record.remaining();
    try {
      long position = mayBuffer ? log.appendBuffered(record) : log.append(record);
      sizes.appended(position, bytes);
      return position;
    } catch (RuntimeException | Error e) {
      throw fail(e);
    }
  }

  void sync() {
    check(Outcome.IN_DOUBT);
    try {
      log.sync();
    } catch (RuntimeException | Error e) {
      throw fail(e);
    }
  }

  /** Records a failure, which rejects all later writes, and returns the exception to throw. */
  KvException fail(Throwable cause) {
    KvException failed =
        cause instanceof KvException known
            ? known
            : KvException.inDoubt(
                ErrorCode.INTERNAL, "cannot write to the shared log: " + cause, cause);
    // A closed log and an oversized record are rejected before anything is written.
    boolean harmless = failed.code() == ErrorCode.CLOSED || failed.code() == ErrorCode.TOO_LARGE;
    if (!harmless) {
      latch.set(failed);
    }
    return failed;
  }

  /** Like {@link #fail}, for a write that would violate a Raft invariant. */
  KvException violation(String message) {
    return fail(KvException.notApplied(ErrorCode.INTERNAL, message));
  }

  void check(Outcome outcome) {
    latch.check(outcome);
  }
}
