package dev.quoin.kv.storage.mmap.log;

import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.internal.WindowsRules;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Runs the log's tests on a file store that refuses what Windows forbids. */
@Tag("integration")
class MmapLogWindowsRulesTest extends MmapLogTest {
  @Override
  protected PhysicalLog open(Path directory, Platform platform, int fileBytes) {
    // A simulated disk has no real files for the rules to track.
    boolean isReal = platform.files().exists(Path.of("").toAbsolutePath());
    return super.open(directory, isReal ? WindowsRules.on(platform) : platform, fileBytes);
  }
}
