package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FailureLatch;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.EngineDirectory;
import java.io.IOException;
import java.util.Optional;
import org.rocksdb.RocksDBException;

/**
 * Tracks whether an engine may still write. After a write, sync or background job fails, all writes
 * are rejected until the engine is reopened: the operating system may have dropped dirty pages
 * ("fsyncgate"), so a later successful sync would not prove durability. RocksDB reports a
 * background failure through the next write.
 *
 * <p>A full disk is not treated as such a failure. RocksDB then stops writing, and once space is
 * available it flushes all memtables to new files, so that nothing depends on lost pages, and
 * resumes. It gives up only if a sync overlaps the write that fails; see {@link ResumeCheck}.
 */
final class WriteHealth {
  /** With less free space than this, an I/O error is attributed to a full disk. */
  private static final long NEARLY_FULL_BYTES = 1 << 20;

  private final FileStore files;
  private final EngineDirectory directory;
  private final boolean readOnly;
  private final String description;
  private final StorageListener listener;
  private final FailureLatch latch;

  WriteHealth(EngineDirectory directory, RocksOptions options) {
    this.files = options.platform().files();
    this.readOnly = options.readOnly();
    this.directory = directory;
    this.description = "engine rocks at " + directory.path();
    this.listener = options.listener();
    this.latch = new FailureLatch(description);
    latch.onFailure(this::notifyListener);
  }

  /** Throws a NOT_APPLIED exception if the engine is read-only or an earlier write failed. */
  void check() {
    if (readOnly) {
      throw directory.readOnlyFailure();
    }
    latch.check(Outcome.NOT_APPLIED);
  }

  Optional<KvException> deviceFailure() {
    return Optional.ofNullable(latch.failure()).filter(it -> it.code() == ErrorCode.IO_ERROR);
  }

  boolean isWritable() {
    return !readOnly && latch.failure() == null;
  }

  /** Records a failed write and returns the exception to throw. */
  KvException writeFailed(String action, RocksDBException e) {
    KvException failure = RocksErrors.inDoubt(describe(action), e);
    return switch (failure.code()) {
      case NO_SPACE -> failure;
      // RocksDB rejected the call before writing anything.
      case INVALID_ARGUMENT, UNSUPPORTED, OVERLOADED, DEADLINE_EXCEEDED, CLOSED ->
          RocksErrors.notApplied(describe(action), e);
      default -> stop(failure);
    };
  }

  /** Records a failed sync, after which earlier writes may be lost, and returns the exception. */
  KvException syncFailed(RocksDBException e) {
    if (RocksErrors.codeOf(e) == ErrorCode.NO_SPACE) {
      return KvException.inDoubt(
          ErrorCode.NO_SPACE, "cannot sync " + description + ": disk full: " + e.getMessage(), e);
    }
    // A sync also reports a bad block that a compaction has met, which is no fault of the device.
    boolean isDamage = RocksErrors.codeOf(e) == ErrorCode.DAMAGED;
    return stop(
        KvException.inDoubt(
            isDamage ? ErrorCode.DAMAGED : ErrorCode.IO_ERROR,
            "cannot sync " + description + ": " + e.getMessage(),
            e));
  }

  /** Rejects all further writes. RocksDB's own message does not say if a full disk is the cause. */
  private KvException stop(KvException failure) {
    KvException explained =
        failure.code() == ErrorCode.IO_ERROR && isNearlyFull(failure)
            ? KvException.inDoubt(
                ErrorCode.IO_ERROR,
                failure.getMessage()
                    + "; the disk was full, and RocksDB cannot resume, so free space and reopen the store",
                failure)
            : failure;
    latch.set(explained);
    return explained;
  }

  private boolean isNearlyFull(KvException failure) {
    try {
      return files.usableBytes(directory.path()) < NEARLY_FULL_BYTES;
    } catch (IOException e) {
      failure.addSuppressed(e);
      return false;
    }
  }

  /** Records that a sync reached only deleted files, and returns the exception. */
  KvException directoryRemoved(IOException e) {
    KvException failure =
        KvException.inDoubt(
            ErrorCode.IO_ERROR, "cannot sync " + description + ": " + e.getMessage(), e);
    latch.set(failure);
    return failure;
  }

  /** Returns the exception for a failed read, and reports any damage to the listener. */
  KvException readFailed(String action, RocksDBException e) {
    KvException failure = RocksErrors.notApplied(describe(action), e);
    if (failure.code() == ErrorCode.DAMAGED) {
      listener.damaged(String.valueOf(e.getMessage()));
    }
    return failure;
  }

  private String describe(String action) {
    return "failed to " + action + " (" + description + ")";
  }

  private void notifyListener(KvException failure) {
    listener.backgroundFailed(failure);
    if (failure.code() == ErrorCode.DAMAGED) {
      listener.damaged(String.valueOf(failure.getMessage()));
    } else if (failure.code() == ErrorCode.IO_ERROR) {
      listener.deviceFailed(directory.path(), failure);
    }
  }
}
