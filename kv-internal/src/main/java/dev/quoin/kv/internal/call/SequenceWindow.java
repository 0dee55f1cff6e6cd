package dev.quoin.kv.internal.call;

import java.util.BitSet;

/**
 * The sliding window of a session's sequence numbers. At most {@link #SIZE} are outstanding,
 * because a shard retains 1,024 results per session, and the session check of a range deletion may
 * take one. Thread-safe.
 *
 * <p>A sequence number ends when its write completes or will not be sent again. Once it is
 * acknowledged, the node rejects any delayed duplicate of that write.
 */
public final class SequenceWindow {
  public static final int SIZE = 1023;

  private final BitSet ended = new BitSet(SIZE);
  private long last;
  private long acknowledged;

  /** Returns the next sequence number, starting at 1, or 0 if the window is full. */
  public synchronized long take() {
    return last - acknowledged < SIZE ? ++last : 0;
  }

  /** Returns the highest sequence number up to which all have ended. */
  public synchronized long acknowledged() {
    return acknowledged;
  }

  /** Returns how many sequence numbers have been issued but not yet acknowledged. */
  public synchronized long open() {
    return last - acknowledged;
  }

  public synchronized void end(long sequence) {
    ended.set(slot(sequence));
    while (acknowledged < last && ended.get(slot(acknowledged + 1))) {
      acknowledged++;
      ended.clear(slot(acknowledged));
    }
  }

  private static int slot(long sequence) {
    return (int) (sequence % SIZE);
  }
}
