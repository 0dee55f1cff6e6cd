package dev.quoin.kv.tck;

import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;

/**
 * The conformance kit for {@link PhysicalLog}. To test an implementation, subclass it:
 *
 * <pre>{@code
 * class MyLogTest extends LogTck {
 *   @Override protected PhysicalLog open(Path directory, Platform platform, int fileBytes) {
 *     return MyLog.open(directory, platform, fileBytes);
 *   }
 * }
 * }</pre>
 *
 * <p>The log must do all file I/O through the platform, because some suites supply a disk that
 * loses power, fills up or fails. Randomized tests print their seed; {@code -Dquoin.tck.seed=…}
 * repeats a run, and {@code -Dquoin.tck.rounds=…} sets the number of rounds.
 */
public abstract class LogTck {
  /** Constructor for subclasses. */
  protected LogTck() {}

  /**
   * Opens the log in a directory, creating the directory if necessary.
   *
   * @param fileBytes the approximate size of a log file; it is small so that tests span many files
   */
  protected abstract PhysicalLog open(Path directory, Platform platform, int fileBytes);

  @Nested
  class Records extends LogRecordTck {
    Records() {
      super(LogTck.this::open);
    }
  }

  @Nested
  class Histories extends LogHistoryTck {
    Histories() {
      super(LogTck.this::open);
    }
  }

  @Nested
  class Threads extends LogThreadTck {
    Threads() {
      super(LogTck.this::open);
    }
  }

  @Nested
  class Crashes extends LogCrashTck {
    Crashes() {
      super(LogTck.this::open);
    }
  }
}
