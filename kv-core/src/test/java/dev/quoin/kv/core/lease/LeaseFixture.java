package dev.quoin.kv.core.lease;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.core.Stores;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.spi.lease.Leases;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.ManualScheduler;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An embedded store on virtual time, with the kinds of lease that its clients may hold. */
final class LeaseFixture implements AutoCloseable {
  static final Duration TTL = Duration.ofSeconds(10);
  static final Duration TIMEOUT = Duration.ofHours(1);

  final VirtualTime time = new VirtualTime(1);
  final EmbeddedKv kv;
  final FakeClock storeClock = new FakeClock(time);
  private final StorageEngine engine;

  LeaseFixture(Path directory) {
    engine = Stores.engine(directory);
    kv =
        EmbeddedKv.open(
            engine, EmbeddedOptions.defaults().platform(time.platform().withClock(storeClock)));
  }

  Lease lease() {
    return kv.lease(TTL);
  }

  /** Returns how many records the expiry index has, those of leases included. */
  int indexRecords() {
    return Stores.countRecords(engine, StoreLayout.table(ExpiryIndex.KEYSPACE));
  }

  /** Advances the time in small steps until another thread has made the condition true. */
  void advanceUntil(String what, BooleanSupplier condition) throws Exception {
    Awaits.until(
        what,
        () -> {
          time.advance(Duration.ofMillis(100));
          return condition.getAsBoolean();
        });
  }

  /** Returns a lease that its client renews on {@code platform}, as in earlier releases. */
  Lease clientManagedLease(Kv store, Platform platform) {
    return Leases.begin(store, platform, pause -> LockSupport.parkNanos(pause.toNanos()), TTL);
  }

  /** Returns a lease that is never renewed, as if its client had crashed. */
  Lease crashedClientLease() {
    return clientManagedLease(kv, time.platform().withScheduler(new ManualScheduler()));
  }

  @Override
  public void close() {
    kv.close();
  }

  /** A store whose transactions fail on request: NOT_APPLIED before they run, otherwise after. */
  static final class FailingKv implements Kv {
    /** The failures of the next transactions. */
    final Deque<KvException> failures = new ArrayDeque<>();

    private final Kv kv;

    FailingKv(Kv kv) {
      this.kv = kv;
    }

    @Override
    public Keyspace keyspace(String name) {
      return kv.keyspace(name);
    }

    @Override
    public Set<String> keyspaces() {
      return kv.keyspaces();
    }

    @Override
    public <T extends @Nullable Object> T transact(Function<Transaction, T> work) {
      KvException failure = failures.poll();
      if (failure != null && failure.outcome() == Outcome.NOT_APPLIED) {
        throw failure;
      }
      T result = kv.transact(work);
      if (failure != null) {
        throw failure;
      }
      return result;
    }

    @Override
    public void close() {}
  }
}
