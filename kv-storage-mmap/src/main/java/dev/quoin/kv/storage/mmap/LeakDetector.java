package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.storage.mmap.segment.OpenViews;
import dev.quoin.kv.storage.mmap.segment.SpareSegments;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells, once, of a cursor or snapshot that keeps files on the disk as nobody closes it. */
final class LeakDetector {
  /** Long enough for a copy of all entries, as a rule. */
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final int FRAMES = 8;
  private static final Set<String> OURS =
      Set.of(
          OpenViews.class.getName(),
          OpenViews.Lease.class.getName(),
          MmapEngine.class.getName(),
          MmapSnapshot.class.getName());

  private final OpenViews views;
  private final SpareSegments spares;
  private final StorageListener listener;
  private boolean told;
  private boolean noted;

  LeakDetector(OpenViews views, SpareSegments spares, StorageListener listener) {
    this.views = views;
    this.spares = spares;
    this.listener = listener;
  }

  /** Looks for one. */
  synchronized void look() {
    OpenViews.Epoch epoch = told ? null : spares.heldFor(TIMEOUT.toNanos());
    if (epoch == null) {
      return;
    }
    Throwable place = epoch.openedAt();
    if (place != null || !noted) {
      listener.hint(
          "a cursor or snapshot that was not closed for %s s keeps removed data on the disk; %s"
              .formatted(TIMEOUT.toSeconds(), where(place)));
    }
    told = place != null;
    noted = true;
    views.noteAll();
  }

  private static String where(@Nullable Throwable place) {
    return place == null
        ? "where is not known, but noted for all that are opened from now on"
        : Arrays.stream(place.getStackTrace())
            .filter(frame -> !OURS.contains(frame.getClassName()))
            .limit(FRAMES)
            .map(StackTraceElement::toString)
            .collect(Collectors.joining(", called by ", "it was opened by ", ""));
  }
}
