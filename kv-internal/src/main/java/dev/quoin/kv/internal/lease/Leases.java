package dev.quoin.kv.internal.lease;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;

/** Implements {@link Kv#lease} for any store that supports transactions. */
public final class Leases {
  /** The name of the keyspace that stores locks, elections and semaphores. */
  public static final String KEYSPACE = RunningLease.KEYSPACE;

  /** The minimum lease time, which must allow three renewals even on a busy machine. */
  public static final Duration MIN_TIME = Duration.ofMillis(100);

  /** The maximum lease time. A longer one would only delay recovery from a crashed holder. */
  public static final Duration MAX_TIME = Duration.ofDays(30);

  private Leases() {}

  /**
   * Creates a server-side lease, whose renewal cost does not depend on the number of entries.
   *
   * @param store the store of {@code kv}. Among keys that can share a batch, a later write must get
   *     a greater version
   */
  public static Lease begin(Kv kv, Store store, Platform platform, Duration time) {
    if (time.compareTo(MIN_TIME) < 0 || time.compareTo(MAX_TIME) > 0) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "lease: %s (expected: %s to %s)".formatted(time, MIN_TIME, MAX_TIME));
    }
    return RunningLease.begin(kv, store, platform, time);
  }

  /**
   * Returns a lease for locks that only order the work of running processes. An embedded store need
   * not sync those, because a power loss also ends their holder.
   */
  public static Lease unsynced(Kv kv, Duration time) {
    Store store = Store.of(kv.keyspace(Kv.DEFAULT_KEYSPACE));
    return store == null || store.isRemote()
        ? kv.lease(time)
        : begin(kv, store.unsynced(), store.platform(), time);
  }
}
