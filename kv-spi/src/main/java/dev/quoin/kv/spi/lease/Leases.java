package dev.quoin.kv.spi.lease;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transaction.TransactionalStore;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Begins leases on any store that has transactions. */
public final class Leases {
  /** The keyspace of locks, elections and semaphores. */
  public static final String KEYSPACE = "locks";

  /** Three renewals have to fit in, on machines that are busy. */
  private static final Duration SHORTEST = Duration.ofMillis(100);

  /** It is renewed, so that whoever dies should not be waited for longer. */
  private static final Duration LONGEST = Duration.ofDays(30);

  private Leases() {}

  /**
   * As {@link Kv#lease}, for a store that does not know {@link
   * dev.quoin.kv.spi.message.Edit.Lease}. Each entry has an expiry of its own and is written again
   * to renew it.
   *
   * @param platform the time by which it is renewed, and the threads on which
   * @param pause has the calling thread wait so long, or less if it is interrupted or the store is
   *     closed
   */
  public static Lease begin(Kv kv, Platform platform, Consumer<Duration> pause, Duration time) {
    return begin(kv, null, platform, pause, time);
  }

  /**
   * As {@link Kv#lease}. The store keeps the lease, so renewing costs the same for any number of
   * entries. Where it answers UNSUPPORTED, entries are renewed one by one.
   *
   * @param store the transactions of {@code kv}
   */
  public static Lease begin(Kv kv, TransactionalStore store, Platform platform, Duration time) {
    return begin(kv, store, platform, store::pause, time);
  }

  private static Lease begin(
      Kv kv,
      @Nullable TransactionalStore store,
      Platform platform,
      Consumer<Duration> pause,
      Duration time) {
    if (time.compareTo(SHORTEST) < 0 || time.compareTo(LONGEST) > 0) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "lease: %s (expected: %s to %s)".formatted(time, SHORTEST, LONGEST));
    }
    RunningLease lease = new RunningLease(kv, store, platform, pause, time);
    lease.renew();
    return lease;
  }
}
