package dev.quoin.kv.listener.server;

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
  boolean resize(long newBytes) {
    long more = newBytes - bytes;
    if (more > 0 && newBytes > MemoryBudget.SMALL_BYTES) {
      if (!memory.tryReserve(more)) {
        return false;
      }
    } else if (more != 0) {
      memory.add(more);
    }
    bytes = newBytes;
    return true;
  }

  /** Sets the size regardless of the limit, for memory that is already allocated. */
  void record(long newBytes) {
    if (newBytes != bytes) {
      memory.add(newBytes - bytes);
      bytes = newBytes;
    }
  }
}
