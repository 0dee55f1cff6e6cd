package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where the scans of all connections stand. The cursor of {@code SCAN} is a number to clients, and
 * a pool of connections may send it back on any of them, so a key cannot be the cursor and what it
 * stands for cannot belong to a connection.
 *
 * <p>A cursor may be used again until its successor has been used; those not used for longest are
 * forgotten once there are {@link #MAX}. Numbers begin with the time, so that one from before a
 * restart is unknown rather than somebody else's, and stay below 2<sup>53</sup>, as clients in some
 * languages keep them in a floating-point number. Thread-safe.
 */
public final class ScanCursors {
  /** How many are remembered; each holds one key. */
  static final int MAX = 10_000;

  /** Of the 2^53 that may be used, 1,000 for each millisecond since 1970 last until 2255. */
  private static final long PER_MILLI = 1_000;

  /**
   * Where a scan stands.
   *
   * @param last the last key that was looked at
   * @param before the cursor that led here, or 0
   */
  record Position(Bytes last, long before) {}

  private final Map<Long, Position> positions = new LinkedHashMap<>(16, 0.75f, true);
  private long drawn;

  public ScanCursors(Clock clock) {
    this.drawn = clock.wallMillis() * PER_MILLI;
  }

  /** Returns where a cursor stands; the one before it is forgotten. Null if it is not known. */
  synchronized @Nullable Position find(long cursor) {
    Position position = positions.get(cursor);
    if (position != null) {
      positions.remove(position.before());
    }
    return position;
  }

  /** Returns a new cursor behind {@code last}, to which {@code before} led. */
  synchronized long advance(long before, Bytes last) {
    if (positions.size() >= MAX) {
      positions.remove(positions.keySet().iterator().next());
    }
    positions.put(++drawn, new Position(last, before));
    return drawn;
  }
}
