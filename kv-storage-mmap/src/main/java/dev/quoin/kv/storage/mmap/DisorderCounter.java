package dev.quoin.kv.storage.mmap;

import java.util.concurrent.atomic.LongAdder;

/** Counts the entries that cursors have read from segments that are not sorted by key. */
final class DisorderCounter {
  private static final int PERIOD = 1000;

  private final LongAdder total = new LongAdder();
  private volatile long lastNotified;
  private volatile Runnable callback = () -> {};

  /** Sets the callback that decides whether to compact after cursors have read such entries. */
  void onCursorClosed(Runnable action) {
    callback = action;
  }

  /** Runs the callback if the count has grown by at least {@link #PERIOD} since it last ran. */
  void maybeNotify() {
    long now = count();
    if (now >= lastNotified + PERIOD) {
      lastNotified = now;
      callback.run();
    }
  }

  void add(int entries) {
    if (entries > 0) {
      total.add(entries);
    }
  }

  long count() {
    return total.sum();
  }

  void reset() {
    total.reset();
    lastNotified = 0;
  }
}
