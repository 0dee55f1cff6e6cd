package dev.quoin.kv.core.operation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Capacity;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Counts the evictions from one keyspace in this process, and logs them sparingly. Thread-safe. */
public final class EvictionLog {
  private static final System.Logger LOG = System.getLogger(EvictionLog.class.getName());
  private static final Duration INTERVAL = Duration.ofMinutes(10);

  /** A keyspace that has a capacity, and the number of entries that this process has evicted. */
  public record Summary(String keyspace, Capacity capacity, long evicted) {}

  private final String keyspace;

  @GuardedBy("this")
  private Capacity capacity = Capacity.UNLIMITED;

  @GuardedBy("this")
  private long evicted;

  @GuardedBy("this")
  private boolean hasLogged;

  @GuardedBy("this")
  private long loggedNanos;

  public EvictionLog(String keyspace) {
    this.keyspace = keyspace;
  }

  /** Records the capacity that the keyspace had when its store was opened, without logging it. */
  public synchronized void loaded(Capacity saved) {
    capacity = saved;
  }

  /** Returns a capacity in words, such as {@code 100 entries and 4096 bytes}. */
  public static String describe(Capacity capacity) {
    if (capacity.isUnlimited()) {
      return "none";
    } else if (capacity.bytes() == Long.MAX_VALUE) {
      return capacity.entries() + " entries";
    }
    return (capacity.entries() == Long.MAX_VALUE ? "" : capacity.entries() + " entries and ")
        + capacity.bytes()
        + " bytes";
  }

  /** Records the current capacity, and logs it if it has changed. */
  public synchronized void capacity(Capacity current) {
    if (!current.equals(capacity)) {
      capacity = current;
      hasLogged = false;
      LOG.log(
          System.Logger.Level.INFO,
          "the capacity of keyspace %s is now %s".formatted(keyspace, describe(current)));
    }
  }

  /** Counts evictions. Logs the first under each capacity, and then one every ten minutes. */
  public synchronized void evicted(long entries, long nowNanos) {
    evicted += entries;
    if (entries > 0 && (!hasLogged || nowNanos - loggedNanos >= INTERVAL.toNanos())) {
      hasLogged = true;
      loggedNanos = nowNanos;
      LOG.log(
          System.Logger.Level.INFO,
          "keyspace %s is evicting its oldest entries to stay within its capacity of %s (%s so far)"
              .formatted(keyspace, describe(capacity), evicted));
    }
  }

  /** Returns the summaries of the keyspaces that have a capacity, ordered by name. */
  public static List<Summary> summarize(Stream<EvictionLog> logs) {
    return logs.map(EvictionLog::summary)
        .filter(each -> !each.capacity().isUnlimited())
        .sorted(Comparator.comparing(Summary::keyspace))
        .toList();
  }

  private synchronized Summary summary() {
    return new Summary(keyspace, capacity, evicted);
  }
}
