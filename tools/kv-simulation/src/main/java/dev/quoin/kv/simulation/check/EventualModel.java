package dev.quoin.kv.simulation.check;

import dev.quoin.kv.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The values that the keys of an eventual pool may have once its replicas have converged. A write
 * may win unless an acknowledged one is certainly later: it is from the same client, or began so
 * much later that no two clocks disagree.
 */
public final class EventualModel {
  /** The most by which the clocks of two clients differ. */
  private static final long MARGIN_NANOS = Duration.ofMillis(1_200).toNanos();

  /** How long after its call has failed a replica may still stamp a write. */
  private static final long LATE_NANOS = Duration.ofSeconds(15).toNanos();

  /**
   * One write of a key that was or may have been applied.
   *
   * @param value what it leaves once its expiry, if any, has passed; null for no entry
   * @param isStampedByClient whether its client's next write is certainly later
   */
  public record Write(
      String client,
      String call,
      @Nullable Bytes value,
      long beganNanos,
      long endedNanos,
      boolean isAcknowledged,
      boolean isStampedByClient) {
    boolean precedes(Write later) {
      if (isStampedByClient && client.equals(later.client) && beganNanos < later.beganNanos) {
        return true;
      }
      long latest = endedNanos + (isAcknowledged || isStampedByClient ? 0 : LATE_NANOS);
      return latest + MARGIN_NANOS < later.beganNanos;
    }
  }

  private final Map<Bytes, List<Write>> writes = new TreeMap<>();

  public void add(Bytes key, Write write) {
    writes.computeIfAbsent(key, first -> new ArrayList<>()).add(write);
  }

  /** Returns the keys that certainly have no entry. */
  public List<Bytes> deleted() {
    return writes.keySet().stream()
        .filter(key -> candidates(key).stream().allMatch(write -> write.value() == null))
        .toList();
  }

  private List<Write> candidates(Bytes key) {
    List<Write> all = writes.getOrDefault(key, List.of());
    return all.stream()
        .filter(write -> all.stream().noneMatch(it -> it.isAcknowledged() && write.precedes(it)))
        .toList();
  }

  /** Throws an {@link AssertionError} unless each key has a value that it may have. */
  public void check(Map<Bytes, Bytes> contents) {
    if (writes.values().stream().flatMap(List::stream).noneMatch(Write::isAcknowledged)) {
      throw new AssertionError("no write to the eventual pool has succeeded");
    }
    writes.forEach((key, all) -> {
      Bytes found = contents.get(key);
      boolean isPossible =
          found == null
              ? all.stream().noneMatch(Write::isAcknowledged)
                  || candidates(key).stream().anyMatch(write -> write.value() == null)
              : candidates(key).stream().anyMatch(write -> found.equals(write.value()));
      if (!isPossible) {
        throw new AssertionError(
            "%s is %s after these writes: %s"
                .formatted(key, found == null ? "absent" : found, all));
      }
    });
  }
}
