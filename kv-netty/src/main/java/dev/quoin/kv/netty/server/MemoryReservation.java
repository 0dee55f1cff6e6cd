package dev.quoin.kv.netty.server;

/**
 * The part of the {@link MemoryBudget} that one connection uses for one purpose. Not thread-safe:
 * used on the connection's event loop.
 */
final class MemoryReservation {
  private final MemoryBudget memory;
  private long bytes;

  MemoryReservation(MemoryBudget memory) {
    this.memory = memory;
  }

  long bytes() {
    return bytes;
  }

  /** Resizes the reservation; returns false, with no change, if the budget is exhausted. */
  boolean resize(long now) {
    long more = now - bytes;
    if (more > 0 && now > MemoryBudget.SMALL_BYTES) {
      if (!memory.tryReserve(more)) {
        return false;
      }
    } else if (more != 0) {
      memory.add(more);
    }
    bytes = now;
    return true;
  }

  /** Sets the size regardless of the limit, for memory that is already allocated. */
  void record(long now) {
    if (now != bytes) {
      memory.add(now - bytes);
      bytes = now;
    }
  }
}
