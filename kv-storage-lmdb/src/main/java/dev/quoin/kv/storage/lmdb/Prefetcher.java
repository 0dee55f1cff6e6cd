package dev.quoin.kv.storage.lmdb;

/**
 * Replaces the system's read-ahead for one series of reads. It requests the pages of a value at
 * once, and a growing window beyond them while the reads move along the file. Not thread-safe.
 */
final class Prefetcher {
  private static final long MIN_WINDOW_BYTES = 64 << 10;
  private static final long MAX_WINDOW_BYTES = 2 << 20;

  /** A series that has reached this window continues after a few pages that lie elsewhere. */
  private static final long LONG_WINDOW_BYTES = 256 << 10;

  private static final int MAX_STRAYS = 16;

  // The pages that have been requested or read last.
  private long low;
  private long high;

  private long window;
  private long previous;
  private long lastStray;
  private int strays;

  /** Prepares to read bytes of the map. */
  void willRead(long address, int length) {
    long page = MapAdvice.PAGE_BYTES;
    long from = address & -page;
    long to = (address + length + page - 1) & -page;
    if (to < low - MIN_WINDOW_BYTES || from > high + MIN_WINDOW_BYTES) {
      if (to - from > page) {
        MapAdvice.request(from, to);
      }
      strays += from == lastStray ? 0 : 1;
      lastStray = from;
      if (window < LONG_WINDOW_BYTES || strays > MAX_STRAYS) {
        low = from;
        high = to;
        window = 0;
        previous = from;
      }
      return;
    }
    strays = 0;
    if (from > previous && to > high - window / 2) {
      long end = Math.max(high, to) + widen();
      MapAdvice.request(Math.max(high, from), end);
      low = from;
      high = end;
    } else if (from < previous && from < low + window / 2) {
      long start = Math.min(low, from) - widen();
      MapAdvice.request(start, Math.min(low, to));
      low = start;
      high = to;
    }
    previous = from;
  }

  private long widen() {
    window = Math.clamp(2 * window, MIN_WINDOW_BYTES, MAX_WINDOW_BYTES);
    return window;
  }
}
