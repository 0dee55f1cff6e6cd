package dev.quoin.kv.recipes;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.tck.internal.SkippingTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** An embedded store and its mirrors, on a clock that the program controls. */
final class MirroredStore extends MirroredStack {
  private final SkippingTime time = new SkippingTime();
  private final Path directory;
  private Kv kv;

  MirroredStore(Path parent) {
    try {
      directory = Files.createTempDirectory(parent, "store");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    open();
  }

  private void open() {
    // The timeout covers the time that a step skips.
    kv =
        EmbeddedKv.open(
            directory,
            EmbeddedOptions.defaults().timeout(Duration.ofHours(1)).platform(time.platform()));
    restartMirrors();
  }

  @Override
  void restartMirrors() {
    startMirrors(kv, time.platform());
  }

  @Override
  public Kv kv() {
    return kv;
  }

  @Override
  public long nowMillis() {
    return time.peekMillis();
  }

  @Override
  public long clockToleranceMillis() {
    return 0;
  }

  @Override
  public void advance(Duration period) {
    time.advance(period);
  }

  @Override
  public void tickUntil(long millis) {
    time.tickUntil(millis);
  }

  @Override
  public void idle() {
    time.skip(Duration.ofMillis(500));
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
  }

  @Override
  public void reopen() {
    kv.close();
    advance(Duration.ofMillis(1));
    open();
  }

  @Override
  public void close() {
    closeMirrors();
    kv.close();
    time.close();
  }
}
