package dev.quoin.kv.storage.mmap;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.storage.mmap.segment.OpenViews;
import dev.quoin.kv.storage.mmap.segment.SpareSegments;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reports, once, an unclosed cursor or snapshot that keeps obsolete files on disk. */
final class LeakDetector {
  /** Usually long enough for a legitimate scan of all entries. */
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final int FRAMES = 8;
  private static final Set<String> ENGINE_CLASSES =
      Set.of(
          OpenViews.class.getName(),
          OpenViews.Lease.class.getName(),
          MmapEngine.class.getName(),
          MmapSnapshot.class.getName());

  private final OpenViews views;
  private final SpareSegments spares;
  private final StorageListener listener;

  @GuardedBy("this")
  private boolean reported;

  @GuardedBy("this")
  private boolean warned;

  LeakDetector(OpenViews views, SpareSegments spares, StorageListener listener) {
    this.views = views;
    this.spares = spares;
    this.listener = listener;
  }

  /** Checks for a leaked cursor or snapshot, and reports it to the listener. */
  synchronized void check() {
    OpenViews.Epoch epoch = reported ? null : spares.epochPinningFor(TIMEOUT.toNanos());
    if (epoch == null) {
      return;
    }
    Throwable origin = epoch.openedAt();
    if (origin != null || !warned) {
      listener.hint(
          "A cursor or snapshot has been open for over %s s and keeps deleted data on disk; %s"
              .formatted(TIMEOUT.toSeconds(), where(origin)));
    }
    reported = origin != null;
    warned = true;
    views.traceAll();
  }

  private static String where(@Nullable Throwable origin) {
    return origin == null
        ? "its origin is unknown, but will be recorded for those opened from now on"
        : Arrays.stream(origin.getStackTrace())
            .filter(frame -> !ENGINE_CLASSES.contains(frame.getClassName()))
            .limit(FRAMES)
            .map(StackTraceElement::toString)
            .collect(Collectors.joining(", called by ", "it was opened by ", ""));
  }
}
