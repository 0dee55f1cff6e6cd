package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Collection;

/**
 * The hybrid clock that stamps eventual writes, each later than any write this node has seen.
 * Versions are times rather than counters; with counters, five writes on a partitioned node would
 * beat one later write elsewhere. Thread-safe.
 */
public final class Stamps {
  /** How far a stamp may be ahead of the wall clock and still be the start of a time to live. */
  private static final long MAX_EXPIRY_LEAD = HybridLogicalClock.at(5_000);

  private final HybridLogicalClock clock;
  private final Clock time;
  private final int node;
  private final TombstoneTiming timing;

  /** Creates a node's clock. The hash of its name breaks ties between writes with the same time. */
  public Stamps(Clock clock, String name, TombstoneTiming timing) {
    this.timing = timing;
    this.time = clock;
    this.clock = new HybridLogicalClock(clock, 0);
    this.node = (int) KeyHash.of(Bytes.utf8(name));
  }

  /** Returns a new stamp. Its ordinal is odd for a strong write and even for a fast one. */
  ValueHeader next(boolean isStrong) {
    long time = clock.next();
    return new ValueHeader(time, isStrong ? node | 1 : node & ~1, time, ValueHeader.NEVER);
  }

  /**
   * Returns whether this node may have accepted a write as a fast one. A sender's stamp has the
   * ordinal 0 and names no node, so every such write counts.
   */
  boolean mayBeOwnFast(ValueHeader header) {
    return header.ordinal() == 0 || header.ordinal() == (node & ~1);
  }

  /**
   * Returns a stamp with the expiry of a write.
   *
   * <p>A time to live normally starts at the stamp, so that two replicas that receive the same
   * write compute the same expiry. But after one wrong clock, stamps can run hours ahead of the
   * wall clock, by which entries expire. The entry would live that much longer, so its time then
   * starts at the wall clock.
   */
  ValueHeader withLifespan(ValueHeader stamp, long lifespan) {
    if (lifespan == ValueHeader.NEVER) {
      return stamp;
    }
    long wall = wall();
    long start = stamp.timestamp() - wall > MAX_EXPIRY_LEAD ? wall : stamp.timestamp();
    ValueHeader started = new ValueHeader(0, 0, start, ValueHeader.NEVER);
    return stamp.expiringAt(started.withLifespan(lifespan, ValueHeader.NEVER).expiresAtMillis());
  }

  /** Returns a new hybrid time, for a write that another replica will store. */
  public long reserve() {
    return clock.next();
  }

  /** Returns the wall-clock time in hybrid format, ignoring observed stamps. Used for expiry. */
  long wall() {
    return HybridLogicalClock.at(time.wallMillis());
  }

  /** Returns the wall-clock time of a while ago, in hybrid format. */
  long ago(Duration time) {
    return wall() - HybridLogicalClock.at(time.toMillis());
  }

  /**
   * Estimates the time before which a replica of an earlier release has purged tombstones. Those
   * releases keep them for the grace period, and do not record their purges.
   *
   * @param limit a hybrid time after all its writes, in case this node's clock is ahead
   */
  long purgedByEarlierRelease(long limit) {
    return Math.min(limit, ago(timing.grace()));
  }

  public TombstoneTiming timing() {
    return timing;
  }

  /** Returns the current hybrid time. */
  public long now() {
    return clock.now();
  }

  /** Advances the clock so that later stamps are greater than {@code hybridTime}. */
  public void observe(long hybridTime) {
    clock.observe(hybridTime);
  }

  void observe(Collection<Cell> cells) {
    for (Cell cell : cells) {
      clock.observe(ValueHeader.trusted(cell.stored()).index());
    }
  }
}
