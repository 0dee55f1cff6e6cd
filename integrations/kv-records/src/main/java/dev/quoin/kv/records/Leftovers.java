package dev.quoin.kv.records;

import dev.quoin.kv.records.QueueLayout.Slot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The entries of a due list that match no job's state. A process that dies can leave one behind.
 * But a restore also writes the due list long before the states, and a job without its entry would
 * never run. So an entry is deleted only after it has been unmatched for a long time. Only the
 * {@link WorkerLoop}'s thread uses this.
 */
final class Leftovers {
  /** How many claim times an entry stays, which makes 50 minutes by default. */
  private static final int CLAIM_TIMES = 100;

  /** Further entries are remembered once these are gone. */
  private static final int MAX_REMEMBERED = 1_024;

  private final StoreContext context;
  private final Duration keepTime;

  /** When each entry was first found, oldest first. */
  private final Map<Slot, Long> foundNanos = new LinkedHashMap<>();

  /** The result of the last call of {@link #takeExpired}. */
  private final List<Slot> expired = new ArrayList<>();

  Leftovers(StoreContext context, Duration claimTime) {
    this.context = context;
    this.keepTime = claimTime.multipliedBy(CLAIM_TIMES);
  }

  /** Records that an entry matches no state, and returns whether to delete it now. */
  boolean mayDelete(Slot slot) {
    if (expired.remove(slot)) {
      return true;
    } else if (foundNanos.size() < MAX_REMEMBERED) {
      foundNanos.putIfAbsent(slot, context.nanos());
    }
    return false;
  }

  /** Returns the entries that were found long enough ago. The caller reads them again. */
  List<Slot> takeExpired() {
    expired.clear();
    for (Map.Entry<Slot, Long> found : foundNanos.entrySet()) {
      if (Duration.ofNanos(context.nanos() - found.getValue()).compareTo(keepTime) < 0) {
        break;
      }
      expired.add(found.getKey());
    }
    expired.forEach(foundNanos::remove);
    return expired;
  }

  /** Forgets an entry whose job has arrived. */
  void forget(Slot slot) {
    foundNanos.remove(slot);
  }
}
