package dev.quoin.kv.consensus.raft.loop;

/** A loop's view of the log that its groups write to. Thread-safe. */
public interface Barrier {
  /**
   * Returns a counter that increases with every record. If it has not changed since the last sync
   * began, there is nothing to sync. Never blocks.
   *
   * @throws RuntimeException if an earlier write failed, since the writer may have ignored the
   *     failure
   */
  long written();

  /**
   * Returns whether the disk has space for {@code bytes} of new entries. If not, the remaining
   * space is reserved for terms, votes and committed entries. Never blocks.
   */
  default boolean hasRoom(long bytes) {
    return true;
  }

  /**
   * Blocks until all earlier writes are durable.
   *
   * @throws RuntimeException if durability is uncertain; all later syncs then fail as well
   */
  void sync();
}
