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
 * The hybrid clock that stamps eventual writes, each later than any write this node has seen.
 * Versions are times rather than counters; with counters, five writes on a partitioned node would
 * beat one later write elsewhere. Thread-safe.
 */
public final class Stamps {
  /** The maximum age of a client's stamp, which is far below the lifetime of a tombstone. */
  public static final Duration MAX_AGE = Duration.ofMinutes(5);

  private final HybridLogicalClock clock;
  private final Clock time;
  private final int node;

  /** Creates a node's clock. The hash of its name breaks ties between writes with the same time. */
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

  /** Returns the wall-clock time in hybrid format, ignoring observed stamps. Used for expiry. */
  long wall() {
    return HybridLogicalClock.at(time.wallMillis());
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
