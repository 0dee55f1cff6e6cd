package dev.quoin.kv.spi.internal.call;

import dev.quoin.kv.Keyspace;

/** A keyspace that can make a write whose loss is harmless without waiting for the disk. */
public interface Upkeep {
  /** Returns a view whose blocking writes of single keys a power loss can take. */
  Keyspace unsynced();

  /** Returns the unsynced view of a keyspace, or the keyspace itself if it has none. */
  static Keyspace of(Keyspace keyspace) {
    return keyspace instanceof Upkeep own ? own.unsynced() : keyspace;
  }
}
