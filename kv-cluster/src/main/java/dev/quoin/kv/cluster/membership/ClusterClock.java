package dev.quoin.kv.cluster.membership;

import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The wall-clock time that a majority of the cluster's nodes agrees on. Thread-safe.
 *
 * <p>Hybrid time never goes back, so a single write stamped by a wrong clock would have lasting
 * effects. This clock therefore returns the system time only while that is within a bound of the
 * agreed time. The agreed time is kept as an offset from monotonic time, so a step of the system
 * clock is rejected immediately, before the next heartbeat. The offset follows the median of the
 * clocks that the members report.
 */
public final class ClusterClock implements Clock {
  /** A reading whose round trip took longer is too imprecise to use. */
  private static final long MAX_ROUND_TRIP_NANOS = Duration.ofMillis(500).toNanos();

  private static final long MAX_AGE_NANOS = Duration.ofSeconds(2).toNanos();

  /** How long a starting node waits for another node's clock before it relies on its own. */
  private static final long STARTUP_WAIT_NANOS = Duration.ofSeconds(3).toNanos();

  /** Suppresses warnings during the few heartbeats it takes to agree on a step of all clocks. */
  private static final long WARN_AFTER_NANOS = Duration.ofSeconds(1).toNanos();

  private static final System.Logger LOG = System.getLogger(ClusterClock.class.getName());

  /**
   * The clock values in a node's heartbeat: its uncorrected system time, how far the hybrid time of
   * its replicas is ahead of the agreed time, and how far the system time is. The last is null
   * until the node knows the agreed time, and if its release does not report it.
   */
  record Reading(long systemMillis, long leadMillis, @Nullable Long skewMillis) {}

  private record Sample(
      long offsetMillis, long leadMillis, @Nullable Long skewMillis, long atNanos) {}

  private final String node;
  private final Clock system;
  private final long startNanos;
  private final long maxSkewMillis;
  private final Map<String, Sample> samples = new ConcurrentHashMap<>();

  /** The agreed wall-clock time minus monotonic time. */
  private volatile long offsetMillis;

  private volatile boolean isSettled;
  private volatile boolean isAlone;
  private volatile boolean isConfirmed;
  private volatile long ownLeadMillis;
  private volatile long leadMillis;

  // Accessed only by the thread that calls update().
  private boolean hasWarned;
  private long lastInBoundNanos;

  public ClusterClock(String node, Clock system, Duration maxSkew) {
    this.node = node;
    this.system = system;
    this.maxSkewMillis = maxSkew.toMillis();
    this.startNanos = system.nanos();
    this.lastInBoundNanos = startNanos;
    this.offsetMillis = system.wallMillis() - millis(lastInBoundNanos);
  }

  private static long millis(long nanos) {
    return Math.floorDiv(nanos, 1_000_000);
  }

  @Override
  public long nanos() {
    return system.nanos();
  }

  @Override
  public long wallMillis() {
    long own = system.wallMillis();
    long agreed = agreedMillis();
    return isAlone || Math.abs(own - agreed) <= maxSkewMillis ? own : agreed;
  }

  @Override
  public boolean isSettled() {
    return isSettled;
  }

  private long agreedMillis() {
    return millis(system.nanos()) + offsetMillis;
  }

  /** Returns how far the system clock is ahead of the agreed time; negative if it is behind. */
  public long skewMillis() {
    return isAlone ? 0 : system.wallMillis() - agreedMillis();
  }

  /**
   * Returns how far apart two accepted clocks can be. Each may differ from the agreed time by the
   * maximum skew, and its node knows that time only to within half a round trip.
   */
  public long maxSpreadMillis() {
    return 2 * maxSkewMillis + millis(MAX_ROUND_TRIP_NANOS);
  }

  /** Returns how far the latest hybrid time in the cluster is ahead of the agreed time. */
  public long leadMillis() {
    return leadMillis;
  }

  /** Returns the approximate latest hybrid time in the cluster, in epoch milliseconds. */
  public long latestMillis() {
    return wallMillis() + leadMillis;
  }

  public Reading reading() {
    long own = system.wallMillis();
    return new Reading(own, ownLeadMillis, isConfirmed ? own - agreedMillis() : null);
  }

  /** Records the reading that a node returned for a request sent at {@code sentNanos}. */
  void record(String other, Reading reading, long sentNanos) {
    long now = system.nanos();
    if (now - sentNanos <= MAX_ROUND_TRIP_NANOS) {
      long offset = reading.systemMillis() - millis(sentNanos + (now - sentNanos) / 2);
      samples.put(other, new Sample(offset, reading.leadMillis(), reading.skewMillis(), now));
    }
  }

  /**
   * Recomputes the agreed time from the clocks of {@code members}. {@code hybridMillis} is the
   * latest hybrid time of this node's replicas. Must not be called concurrently.
   */
  public void update(Set<String> members, long hybridMillis) {
    long now = system.nanos();
    ownLeadMillis = Math.max(0, hybridMillis - wallMillis());
    samples.put(node, new Sample(system.wallMillis() - millis(now), ownLeadMillis, null, now));
    samples.values().removeIf(sample -> now - sample.atNanos() > MAX_AGE_NANOS);

    long lead = ownLeadMillis;
    List<Long> offsets = new ArrayList<>();
    for (String member : members) {
      Sample sample = samples.get(member);
      if (sample != null) {
        offsets.add(sample.offsetMillis());
        lead = Math.max(lead, sample.leadMillis());
        adopt(sample);
      }
    }
    leadMillis = lead;
    isAlone = members.equals(Set.of(node));
    agree(offsets, members.size());
    int others = offsets.size() - (members.contains(node) ? 1 : 0);
    if (isAlone || others > 0 || now - startNanos > STARTUP_WAIT_NANOS) {
      isSettled = true;
    }
    logSkew(now);
  }

  /**
   * Starts from the time that another node has agreed on. Two clocks that differ cannot show which
   * is right, and a leader that chose one far behind would grant leases that end early.
   */
  private void adopt(Sample sample) {
    Long skew = sample.skewMillis();
    if (!isConfirmed && skew != null) {
      offsetMillis = sample.offsetMillis() - skew;
      isConfirmed = true;
    }
  }

  private void agree(List<Long> offsets, int members) {
    if (offsets.isEmpty()) {
      return;
    }
    Collections.sort(offsets);
    long lower = offsets.get((offsets.size() - 1) / 2);
    long upper = offsets.get(offsets.size() / 2);
    // Of two middle values, take the one nearer to the confirmed offset. Without a confirmed offset
    // take the earlier one, because only a clock that runs ahead does lasting harm.
    long median =
        isConfirmed && Math.abs(upper - offsetMillis) < Math.abs(lower - offsetMillis)
            ? upper
            : lower;
    long agreeing =
        offsets.stream().filter(offset -> Math.abs(offset - median) <= maxSkewMillis).count();
    if (agreeing > members / 2 || offsets.size() == members) {
      offsetMillis = median;
      isConfirmed = true;
    } else if (!isConfirmed) {
      offsetMillis = Math.min(offsetMillis, median);
    }
  }

  private void logSkew(long now) {
    String problem = problem();
    if (problem == null) {
      lastInBoundNanos = now;
      if (hasWarned) {
        hasWarned = false;
        LOG.log(
            System.Logger.Level.INFO, "the clock of node {0} agrees with the cluster again", node);
      }
    } else if (!hasWarned && now - lastInBoundNanos >= WARN_AFTER_NANOS) {
      hasWarned = true;
      LOG.log(System.Logger.Level.WARNING, problem);
    }
  }

  /** Returns a description of the skew if it exceeds the bound, or null. */
  public @Nullable String problem() {
    long skew = skewMillis();
    if (Math.abs(skew) <= maxSkewMillis) {
      return null;
    }
    return String.format(
        Locale.ROOT,
        "the clock of node %s is %.1f s %s the cluster's and is ignored; synchronize it",
        node,
        Math.abs(skew) / 1e3,
        skew > 0 ? "ahead of" : "behind");
  }
}
