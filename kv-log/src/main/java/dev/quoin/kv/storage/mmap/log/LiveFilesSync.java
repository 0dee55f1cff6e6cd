package dev.quoin.kv.storage.mmap.log;

import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.GroupSync;
import java.io.IOException;

/** Syncs every file that has been appended to since the previous sync. */
final class LiveFilesSync implements GroupSync.Device {
  private final LiveFiles live;
  private final Failures failures;
  private final Appender appender;
  private final Watermark watermark;
  private final StorageListener listener;
  private final Clock clock;

  LiveFilesSync(
      LiveFiles live,
      Failures failures,
      Appender appender,
      Watermark watermark,
      MmapLogOptions options) {
    this.live = live;
    this.failures = failures;
    this.appender = appender;
    this.watermark = watermark;
    this.listener = options.listener();
    this.clock = options.platform().clock();
  }

  @Override
  public long sync(int waiting) {
    failures.check(Outcome.IN_DOUBT);
    long from = watermark.position();
    long reached = appender.end();
    long began = clock.nanos();
    try {
      for (LogFile file : live.all()) {
        // Use the file's limit, not its last record: its seal must be durable before later data.
        if (file.header.limit() > from && file.header.base() < reached) {
          file.file.sync();
        }
      }
    } catch (IOException e) {
      throw failures.latch(e, Outcome.IN_DOUBT, "cannot sync the log up to position " + reached);
    }
    watermark.advance(reached);
    listener.synced(clock.nanos() - began, waiting);
    return reached;
  }
}
