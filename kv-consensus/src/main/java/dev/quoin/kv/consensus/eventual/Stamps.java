package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.state.Cell;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Collection;

/**
 * Stamps writes, each later than all that this node has heard of. Versions are times and no
 * counters: with counters, five writes of a node that was cut off would beat a later one of the
 * others. Thread-safe.
 */
public final class Stamps {
  /** Replicas reject a stamped write that is older. Far less than removals are remembered. */
  public static final Duration MAX_AGE = Duration.ofMinutes(5);

  private final HybridLogicalClock clock;
  private final Clock time;
  private final int node;

  /**
   * Makes stamps.
   *
   * @param name that of this node, which decides between writes of the same moment
   */
  public Stamps(Clock clock, String name) {
    this.time = clock;
    this.clock = new HybridLogicalClock(clock, 0);
    this.node = (int) KeyHash.of(Bytes.utf8(name));
  }

  ValueHeader next() {
    long time = clock.next();
    return new ValueHeader(time, node, time, ValueHeader.NEVER);
  }

  /** Returns a new hybrid time, for a write that another replica will store. */
  public long reserve() {
    return clock.next();
  }

  /** Returns the time of this node alone, by which entries expire. */
  long wall() {
    return HybridLogicalClock.at(time.wallMillis());
  }

  /** Returns the hybrid time of now. */
  public long now() {
    return clock.now();
  }

  /** Takes note of a time, so that later stamps are greater. */
  public void observe(long hybridTime) {
    clock.observe(hybridTime);
  }

  void observe(Collection<Cell> cells) {
    for (Cell cell : cells) {
      clock.observe(ValueHeader.trusted(cell.stored()).index());
    }
  }
}
