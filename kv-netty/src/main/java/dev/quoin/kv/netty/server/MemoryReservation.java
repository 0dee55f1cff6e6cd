package dev.quoin.kv.netty.server;

/**
 * What one connection holds of the {@link Memory} of its listener, for one purpose. Not
 * thread-safe: for its event loop.
 */
final class MemoryReservation {
  private final Memory memory;
  private long bytes;

  MemoryReservation(Memory memory) {
    this.memory = memory;
  }

  long bytes() {
    return bytes;
  }

  /**
   * Holds so much from now on instead of what it held; false, and no change, if that is too much.
   */
  boolean resize(long now) {
    long more = now - bytes;
    if (more > 0 && now > Memory.SMALL_BYTES) {
      if (!memory.tryTake(more)) {
        return false;
      }
    } else if (more != 0) {
      memory.add(more);
    }
    bytes = now;
    return true;
  }

  /** Holds so much from now on, as it does already. */
  void record(long now) {
    if (now != bytes) {
      memory.add(now - bytes);
      bytes = now;
    }
  }
}
