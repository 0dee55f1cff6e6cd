package dev.quoin.kv.internal.call;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import java.time.Duration;

/** A keyspace that can make a write whose loss is harmless without waiting for the disk. */
public interface UnsyncedKeyspace {
  /** Returns a view whose blocking writes of single keys a power loss can take. */
  Keyspace unsynced();

  /** Returns a lease of this keyspace's store {@code kv}, whose writes a power loss can take. */
  Lease unsyncedLease(Kv kv, Duration time);

  /**
   * Returns a lease for locks that only order the work of running processes. An embedded store need
   * not sync those, because a power loss also ends their holder.
   */
  static Lease lease(Kv kv, Duration time) {
    return kv.keyspace(Kv.DEFAULT_KEYSPACE) instanceof UnsyncedKeyspace own
        ? own.unsyncedLease(kv, time)
        : kv.lease(time);
  }

  /** Returns the unsynced view of a keyspace, or the keyspace itself if it has none. */
  static Keyspace of(Keyspace keyspace) {
    return keyspace instanceof UnsyncedKeyspace own ? own.unsynced() : keyspace;
  }
}
