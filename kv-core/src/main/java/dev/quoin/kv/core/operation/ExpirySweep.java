package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.ExpiryIndex;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Reclaims the space of expired entries and leases, in embedded stores and on replicas. */
public final class ExpirySweep {
  /** The interval between sweeps while nothing is due. */
  public static final Duration PERIOD = Duration.ofSeconds(1);

  /**
   * How far a sweep looks back, because a concurrent write may add a record that is already due.
   */
  public static final long LOOKBACK_MILLIS = 60_000;

  /** The maximum number of records per log command, so that other commands are not delayed. */
  public static final int RECORDS_PER_COMMAND = 1_000;

  /** An upper bound on what the removal of a short key counts toward the size of a log entry. */
  static final int MAX_REMOVAL_BYTES = 1_024;

  /** A record of the {@link ExpiryIndex} that is due, and the entry or lease that it points to. */
  public record Due(Bytes record, ExpiryIndex.Place place) {}

  private ExpirySweep() {}

  /**
   * Removes due records, and the entries and leases among them that have really expired.
   *
   * @param index the view in which the expiry index is changed
   * @param removeIfExpired removes an entry if it has expired, and returns whether it did
   * @return the number of entries removed, and whether an ended lease needs another step
   */
  public static Result.Deleted remove(
      List<Due> due, WriteView index, Predicate<ExpiryIndex.Place> removeIfExpired) {
    int count = 0;
    boolean more = false;
    // An entry may have several records. A second step for the same lease would remove the lease
    // before its entries.
    Set<ExpiryIndex.Place> visited = new HashSet<>();
    for (Due each : due) {
      ExpiryIndex.Place place = each.place();
      index.remove(ExpiryIndex.KEYSPACE, each.record());
      if (!visited.add(place)) {
        continue;
      }
      if (place.keyspace() == ExpiryIndex.KEYSPACE) {
        more |= LeaseIndex.reap(place.key(), index);
      } else if (removeIfExpired.test(place)) {
        count++;
      }
    }
    return new Result.Deleted(count, more);
  }
}
