package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps SCAN cursors to scan positions for all connections. Clients treat a cursor as a number, so
 * it cannot be the key itself, and a connection pool may send it back on any connection.
 *
 * <p>A cursor stays valid until its successor is used. Beyond {@link #MAX} cursors or {@link
 * #MAX_KEY_BYTES}, the least recently used one is evicted. Numbering starts from the wall clock, so
 * a cursor from before a restart is unknown instead of referring to another scan. Cursors stay
 * below 2<sup>53</sup>, because some clients store them as doubles. Thread-safe.
 */
public final class ScanCursors {
  /** The maximum number of cursors, each of which holds one key. */
  static final int MAX = 10_000;

  /** The maximum size of those keys, which only long ones reach. */
  static final int MAX_KEY_BYTES = 5 << 20;

  /** At 1,000 cursors per millisecond since 1970, the numbers stay below 2^53 until 2255. */
  private static final long PER_MILLI = 1_000;

  /**
   * The position of a scan.
   *
   * @param last the last key examined
   * @param before the previous cursor of the scan, or 0
   */
  record Position(Bytes last, long before) {}

  private final Map<Long, Position> positions = new LinkedHashMap<>(16, 0.75f, true);
  private long lastCursor;
  private long keyBytes;

  public ScanCursors(Clock clock) {
    this.lastCursor = clock.wallMillis() * PER_MILLI;
  }

  /** Returns a cursor's position, or null if it is unknown, and invalidates its predecessor. */
  synchronized @Nullable Position find(long cursor) {
    Position position = positions.get(cursor);
    if (position != null) {
      remove(position.before());
    }
    return position;
  }

  /** Returns a new cursor that succeeds {@code before} and continues after the key {@code last}. */
  synchronized long advance(long before, Bytes last) {
    keyBytes += last.length();
    while (positions.size() >= MAX || keyBytes > MAX_KEY_BYTES) {
      remove(positions.keySet().iterator().next());
    }
    positions.put(++lastCursor, new Position(last, before));
    return lastCursor;
  }

  private void remove(long cursor) {
    Position removed = positions.remove(cursor);
    keyBytes -= removed == null ? 0 : removed.last().length();
  }
}
