package dev.quoin.kv.backup.s3;

import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** A clock that advances by some seconds whenever it is read, and tells the real time of day. */
final class SteppedClock implements Clock {
  private final AtomicLong nanos = new AtomicLong();
  private final LongSupplier stepSeconds;

  SteppedClock(LongSupplier stepSeconds) {
    this.stepSeconds = stepSeconds;
  }

  @Override
  public long nanos() {
    return nanos.addAndGet(TimeUnit.SECONDS.toNanos(stepSeconds.getAsLong()));
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }

  BackupTarget open(String location, int port) {
    return new S3TargetFactory()
        .open(location, Targets.environment(port), Platform.system().withClock(this));
  }
}
