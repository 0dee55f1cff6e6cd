package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Makes the kernel allocate the pages that the log is about to write, because a put that needs a
 * new page is several times slower. A background task reads the sparse region after the end of the
 * log. Since it only reads, it cannot damage a record however late it runs. Segments with a
 * writable mapping use {@link MappedTail} instead.
 */
public final class PagesAhead {
  private static final int STEP_BYTES = 1 << 20;
  private static final int STEPS_AHEAD = 3;
  private static final int READ_BYTES = 64 << 10;

  /** If the log takes longer than this to grow by one step, prefetching is not worthwhile. */
  private static final long FAST_STEP_NANOS = 20_000_000;

  private record Place(Segment segment, int offset) {}

  private final StorageListener listener;
  private final BackgroundTask reading;
  private final Clock clock;
  private final AtomicReference<@Nullable Place> written = new AtomicReference<>();
  private long steppedNanos;

  // How far the background task has read. Accessed only by that task.
  private long segmentId;
  private int end;

  public PagesAhead(Platform platform, StorageListener listener) {
    this.clock = platform.clock();
    this.steppedNanos = clock.nanos();
    this.listener = listener;
    this.reading =
        new BackgroundTask(
            platform.scheduler(), Duration.ZERO, this::read, listener::backgroundFailed);
  }

  /** Records that the log is about to grow between two offsets. Requires the write lock. */
  public void willWrite(Segment segment, int from, int to) {
    if (from / STEP_BYTES != to / STEP_BYTES && segment.mapping().writable() == null) {
      long now = clock.nanos();
      if (now - steppedNanos < FAST_STEP_NANOS) {
        written.set(new Place(segment, to));
        reading.request();
      }
      steppedNanos = now;
    }
  }

  private void read() {
    Place place = written.getAndSet(null);
    if (place == null) {
      return;
    }
    Segment segment = place.segment();
    int next = (place.offset() / STEP_BYTES + 1) * STEP_BYTES;
    end = segment.id == segmentId ? Math.max(end, next) : next;
    segmentId = segment.id;
    ByteBuffer scratch = ByteBuffer.allocate(READ_BYTES);
    try {
      for (; end < Math.min(segment.limit(), next + STEPS_AHEAD * STEP_BYTES); end += READ_BYTES) {
        segment.readIfOpen(scratch.clear(), end);
      }
    } catch (IOException e) {
      listener.backgroundFailed(e);
    }
  }
}
