package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Translates RocksDB exceptions into {@link KvException}s. */
final class RocksErrors {
  private static final Path LOCKS = Path.of("/proc/locks");

  private RocksErrors() {}

  /** Returns the exception for a failed call that had no effect. */
  static KvException notApplied(String what, RocksDBException e) {
    return new KvException(codeOf(e), Outcome.NOT_APPLIED, message(what, e), e);
  }

  /** Returns the exception for a failed call that may have taken effect. */
  static KvException inDoubt(String what, RocksDBException e) {
    return new KvException(codeOf(e), Outcome.IN_DOUBT, message(what, e), e);
  }

  /**
   * Returns the exception for a failure to open a database. Files missing from an existing database
   * are reported as DAMAGED; RocksDB reports them as an invalid argument, or as an I/O error with a
   * sub-code that its Java binding does not know.
   */
  static KvException openFailed(Path directory, RocksDBException e, boolean fresh) {
    ErrorCode code = codeOf(e);
    Status status = e.getStatus();
    if (code == ErrorCode.IO_ERROR && isLocked(directory.resolve("LOCK"))) {
      code = ErrorCode.IN_USE;
    } else if (!fresh
        && status != null
        && (code == ErrorCode.INVALID_ARGUMENT
            || (code == ErrorCode.IO_ERROR && status.getSubCode() == Status.SubCode.Undefined))) {
      code = ErrorCode.DAMAGED;
    }
    return new KvException(code, Outcome.NOT_APPLIED, message("cannot open " + directory, e), e);
  }

  /**
   * Returns whether a process, such as a RocksDB tool, holds a lock on the file; RocksDB's status
   * does not reveal this. Reads {@code /proc/locks}, because opening and closing the file could
   * release a lock held by this process.
   */
  private static boolean isLocked(Path file) {
    try {
      String inode = ":" + Files.getAttribute(file, "unix:ino");
      return Files.readAllLines(LOCKS).stream()
          .anyMatch(
              line -> List.of(line.split(" +")).stream().anyMatch(word -> word.endsWith(inode)));
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  static ErrorCode codeOf(RocksDBException e) {
    Status status = e.getStatus();
    return status == null ? ErrorCode.INTERNAL : codeOf(status);
  }

  static ErrorCode codeOf(Status status) {
    if (status.getSubCode() == Status.SubCode.NoSpace
        || status.getSubCode() == Status.SubCode.MemoryLimit) {
      return ErrorCode.NO_SPACE;
    }
    return switch (status.getCode()) {
      case Corruption -> ErrorCode.DAMAGED;
      case IOError -> ErrorCode.IO_ERROR;
      case InvalidArgument -> ErrorCode.INVALID_ARGUMENT;
      case NotSupported -> ErrorCode.UNSUPPORTED;
      case NotFound -> ErrorCode.NOT_FOUND;
      case TimedOut, Expired -> ErrorCode.DEADLINE_EXCEEDED;
      case Busy, TryAgain -> ErrorCode.OVERLOADED;
      case ShutdownInProgress -> ErrorCode.CLOSED;
      default -> ErrorCode.INTERNAL;
    };
  }

  private static String message(String what, RocksDBException e) {
    return what + ": " + e.getMessage();
  }
}
