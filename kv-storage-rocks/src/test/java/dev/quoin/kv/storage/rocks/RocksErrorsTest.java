package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.Status;

/**
 * Errors are classified by status and file state, because the message text depends on the locale.
 */
class RocksErrorsTest {
  @TempDir Path dir;

  @Test
  void rocksOpenDistinguishesAHeldLockFromAnUnusableLockFile() throws Exception {
    open().close();
    try (RocksDB held = RocksDB.open(dir.toString())) {
      assertRefused(ErrorCode.IN_USE);
    }
    Files.delete(dir.resolve("LOCK"));
    Files.createDirectory(dir.resolve("LOCK"));
    assertRefused(ErrorCode.IO_ERROR);
  }

  @Test
  void openFailsWithACorruptionErrorWhenTheCurrentFileIsMissing() throws Exception {
    open().close();
    Files.delete(dir.resolve("CURRENT"));
    assertRefused(ErrorCode.DAMAGED);
  }

  @Test
  void rocksDbStatusesMapToErrorCodes() {
    Map<Status.Code, ErrorCode> codes =
        Map.of(
            Status.Code.Corruption, ErrorCode.DAMAGED,
            Status.Code.IOError, ErrorCode.IO_ERROR,
            Status.Code.InvalidArgument, ErrorCode.INVALID_ARGUMENT,
            Status.Code.NotSupported, ErrorCode.UNSUPPORTED,
            Status.Code.NotFound, ErrorCode.NOT_FOUND,
            Status.Code.TimedOut, ErrorCode.DEADLINE_EXCEEDED,
            Status.Code.Busy, ErrorCode.OVERLOADED,
            Status.Code.ShutdownInProgress, ErrorCode.CLOSED,
            Status.Code.Aborted, ErrorCode.INTERNAL);
    codes.forEach((code, expected) ->
        assertThat(RocksErrors.codeOf(new Status(code, Status.SubCode.None, "")))
            .as("%s", code)
            .isEqualTo(expected));
    assertThat(RocksErrors.codeOf(new Status(Status.Code.IOError, Status.SubCode.NoSpace, "")))
        .isEqualTo(ErrorCode.NO_SPACE);
  }

  private RocksEngine open() {
    return RocksEngine.open(RocksOptions.at(dir));
  }

  private void assertRefused(ErrorCode code) {
    assertFails(code, () -> open().close());
  }
}
