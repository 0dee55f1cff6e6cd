package dev.quoin.kv.netty.server;

/**
 * The commands that a text connection has received while its client was not reading replies. Not
 * thread-safe: used on the connection's event loop.
 *
 * <p>Jedis and redis-py send a whole pipeline before they read the first reply. If the node stopped
 * reading, both sides would block. It cannot distinguish such a client from one that reads slowly,
 * or never will. These commands therefore leave half of the {@link MemoryBudget} available to other
 * purposes, and shorten no timeout, not even that of their own connection.
 */
final class ReadAhead {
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

  /** Returns whether the connection may read more. By itself, it leaves room for a second. */
  boolean hasRoom() {
    return bytes < memory.limitBytes() / 4 * 3 && memory.heldBytes() <= memory.limitBytes() / 8 * 7;
  }
}
