package dev.quoin.kv.netty.server;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory that the connections of a listener may hold together, for what is not whole yet and
 * for what nobody has read. Counted before it is taken. Thread-safe.
 */
public final class Memory {
  /**
   * So much a connection may always hold, so that those with small requests do not notice that
   * others have taken all there is.
   */
  static final int SMALL_BYTES = 4 << 10;

  /** The share of the heap's size that is used unless told otherwise: buffers get as much as it. */
  private static final int USUAL_PART = 4;

  private final long limitBytes;
  private final AtomicLong held = new AtomicLong();

  /** Makes one of which nothing is held. */
  public Memory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /**
   * Returns one for a listener.
   *
   * @param limitBytes how much, or 0 for as much as is usual in a process of this size
   * @param longest what one connection must be able to hold
   */
  public static Memory of(long limitBytes, int longest) {
    long usual = Runtime.getRuntime().maxMemory() / USUAL_PART;
    return new Memory(Math.max(2L * longest, limitBytes == 0 ? usual : limitBytes));
  }

  /** Returns how much there may be held. */
  long limitBytes() {
    return limitBytes;
  }

  /** Returns how much is held. */
  long heldBytes() {
    return held.get();
  }

  /** Returns whether there is room for so much more at the moment. */
  boolean hasRoom(long bytes) {
    return bytes <= limitBytes - held.get();
  }

  /** Returns whether so much is held that those who are slow have to go. */
  boolean isShort() {
    return held.get() > limitBytes / 2;
  }

  /** Takes more; false if there is no room. */
  boolean tryTake(long bytes) {
    long now = held.get();
    while (bytes <= limitBytes - now) {
      if (held.compareAndSet(now, now + bytes)) {
        return true;
      }
      now = held.get();
    }
    return false;
  }

  /** Takes more, or gives back if it is negative, whatever room there is. */
  void add(long bytes) {
    held.addAndGet(bytes);
  }
}
