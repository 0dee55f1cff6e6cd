package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.Bytes;
import org.jspecify.annotations.Nullable;

/** A group's log as its replica sees it. Called by apply threads, concurrently with appends. */
public interface ReplicaLog {
  /**
   * Reads a committed entry.
   *
   * @return the proposed bytes, or null for a new-term entry or a membership change
   * @throws dev.quoin.kv.KvException NOT_FOUND if the log lacks the entry; DAMAGED; IO_ERROR
   */
  @Nullable Bytes read(long index);

  /** Lets the log release entries up to {@code index}, which the engine has durably applied. */
  void appliedDurably(long index);
}
