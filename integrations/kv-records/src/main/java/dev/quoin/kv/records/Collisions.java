package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.records.QueueLayout.Slot;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the workers of this process from claiming the same jobs as those of others. Only the {@link
 * WorkerLoop}'s thread uses it.
 *
 * <p>Processes that all claim the first jobs would collide on every request. After a collision,
 * this one continues at a random place among the first {@link #spread} jobs. The spread doubles
 * with each collision and halves with each poll interval, so a quiet queue stays in order.
 *
 * <p>Idle processes would all race for each new job. So one that has lost a race <em>hesitates</em>
 * before it scans for the next job, which the winner has usually claimed by then. Winning ends
 * that.
 */
final class Collisions {
  private static final int MAX_SPREAD = 2_048;

  /** Short enough that a job starts promptly if the last winner is busy or gone. */
  private static final Duration MIN_HESITATION = Duration.ofMillis(32);

  private final QueueLayout layout;
  private final long pollNanos;
  private int spread;
  private boolean hasCollidedSinceScan;
  private boolean wasLastScanEmpty;

  /** The longest hesitation, or 0. It doubles with each lost race, and halves with each poll. */
  private long hesitationNanos;

  /** When the current hesitation ends, or null if none has begun since the last scan. */
  private @Nullable Long scanAtNanos;

  Collisions(QueueLayout layout, Duration pollInterval) {
    this.layout = layout;
    this.pollNanos = pollInterval.toNanos();
  }

  /** Records that another process has claimed some of the jobs that this one had taken. */
  void collided(int takenJobs) {
    spread = Math.min(MAX_SPREAD, 2 * Math.max(spread, takenJobs));
    hasCollidedSinceScan = true;
    hesitationNanos = Math.min(pollNanos, Math.max(MIN_HESITATION.toNanos(), 2 * hesitationNanos));
  }

  /** Records that this process has claimed jobs without a collision. */
  void won() {
    hesitationNanos = 0;
  }

  /** Reduces the spread and the hesitation at a poll, given the time since the last one. */
  void decay(long elapsedNanos) {
    spread >>= (int) Math.min(Integer.SIZE - 1, elapsedNanos / pollNanos);
    if (hesitationNanos > 0) {
      hesitationNanos = Math.max(MIN_HESITATION.toNanos(), hesitationNanos / 2);
    }
  }

  /** Returns how many of the first jobs a scan must read for {@link #reorder} to choose among. */
  int spread() {
    return spread;
  }

  /** After a collision, rotates the first jobs of a scan so that a random one leads. */
  void reorder(List<Slot> due) {
    int among = Math.min(spread, due.size());
    if (hasCollidedSinceScan && among > 0) {
      Collections.rotate(due.subList(0, among), Math.floorMod(layout.random(), among));
    }
  }

  /** Records the end of a scan, which is empty if it has found no job and left none to find. */
  void scanned(boolean wasEmpty) {
    hasCollidedSinceScan = false;
    wasLastScanEmpty = wasEmpty;
    scanAtNanos = null;
  }

  /** Returns whether a scan that is due has to wait. The first such call begins the hesitation. */
  boolean hesitates() {
    if (hesitationNanos == 0 || !wasLastScanEmpty) {
      return false;
    } else if (scanAtNanos == null) {
      scanAtNanos =
          layout.context.nanos()
              + hesitationNanos
              - Math.floorMod(layout.random(), hesitationNanos / 2);
    }
    return nanosUntilScan() > 0;
  }

  /** Returns whether a hesitation has begun since the last scan. It may be over. */
  boolean hasBegunHesitation() {
    return scanAtNanos != null;
  }

  /** Returns what remains of the hesitation, which must have begun. */
  long nanosUntilScan() {
    return requireNonNull(scanAtNanos) - layout.context.nanos();
  }
}
