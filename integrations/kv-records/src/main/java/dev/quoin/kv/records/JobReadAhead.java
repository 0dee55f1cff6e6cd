package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.records.QueueLayout.Slot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The stored entries of the jobs that the next rounds will claim, so that those rounds need no
 * read. The entries may be out of date, which makes a claim conflict. Only the {@link WorkerLoop}'s
 * thread uses this.
 */
final class JobReadAhead {
  /** How many further rounds one read serves. */
  private static final int ROUNDS_AHEAD = 3;

  private final QueueLayout layout;
  private final Map<Slot, Map<Bytes, Optional<Entry>>> byJob = new HashMap<>();

  JobReadAhead(QueueLayout layout) {
    this.layout = layout;
  }

  /** Returns whether there are jobs to claim, and all of them have been read. */
  boolean covers(List<Slot> taken) {
    return !taken.isEmpty() && byJob.keySet().containsAll(taken);
  }

  /**
   * Gives a draft the entries of taken jobs. If that needs a request, it also reads those of the
   * first upcoming jobs.
   *
   * @return the keys that this has added to the draft
   */
  List<Bytes> read(Draft draft, List<Slot> taken, Collection<Slot> upcoming) {
    List<Bytes> keys = new ArrayList<>();
    if (covers(taken)) {
      for (Slot slot : taken) {
        requireNonNull(byJob.remove(slot))
            .forEach((key, entry) -> {
              draft.expect(key, entry.orElse(null));
              keys.add(key);
            });
      }
    } else if (!taken.isEmpty()) {
      List<Slot> next = upcoming.stream().limit((long) ROUNDS_AHEAD * taken.size()).toList();
      Stream.concat(taken.stream(), next.stream()).map(this::keysOf).forEach(keys::addAll);
      keys.forEach(draft::prefetch);
      byJob.clear();
      for (Slot slot : next) {
        Map<Bytes, Optional<Entry>> entries = new LinkedHashMap<>();
        keysOf(slot).forEach(key -> entries.put(key, Optional.ofNullable(draft.stored(key))));
        byJob.put(slot, entries);
      }
    }
    return keys;
  }

  private List<Bytes> keysOf(Slot slot) {
    return List.of(layout.slotKey(slot), layout.stateKey(slot.id()), layout.payloadKey(slot.id()));
  }

  void clear() {
    byJob.clear();
  }
}
