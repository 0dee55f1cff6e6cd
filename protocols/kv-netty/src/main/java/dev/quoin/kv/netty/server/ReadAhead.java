package dev.quoin.kv.netty.server;

/**
 * The commands that a text connection has received while its client was not reading replies. Not
 * thread-safe: used on the connection's event loop.
 *
 * <p>Jedis and redis-py send a whole pipeline before they read the first reply. If the node stopped
 * reading, both sides would block. It cannot distinguish such a client from one that will never
 * read, so these commands get only the memory that others do not need. They leave half of the
 * {@link MemoryBudget} available to other purposes, and do not shorten the timeouts of other
 * clients.
 */
final class ReadAhead {
  /** A connection that holds less is not worth closing early: its unread replies take as much. */
  private static final long LARGE_BYTES = 256 << 10;

  private final MemoryBudget memory;
  private long bytes;

  ReadAhead(MemoryBudget memory) {
    this.memory = memory;
  }

  /** Sets the size of these commands, which the connection also counts as its input. */
  void record(long newBytes) {
    if (newBytes != bytes) {
      memory.addReadAhead(newBytes - bytes);
      bytes = newBytes;
    }
  }

  boolean isEmpty() {
    return bytes == 0;
  }

  /** Returns whether the connection may read more. By itself, it never exhausts the memory. */
  boolean hasRoom() {
    return bytes < memory.limitBytes() / 4 * 3 && !isExhausted();
  }

  /** Returns whether the connection holds memory that others are short of. */
  boolean isInTheWay() {
    return bytes > LARGE_BYTES && isExhausted();
  }

  private boolean isExhausted() {
    return memory.heldBytes() > memory.limitBytes() / 8 * 7;
  }
}
