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
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.Awaits;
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

/** A store whose time passes when a test says so, and what its users go through. */
final class World implements AutoCloseable {
  static final Duration TIME = Duration.ofSeconds(10);
  static final Duration TIMEOUT = Duration.ofHours(1);

  final VirtualTime time = new VirtualTime(1);
  final EmbeddedKv kv;

  /** How far the store's time of day is ahead. */
  volatile Duration ahead = Duration.ZERO;

  private final StorageEngine engine;

  World(Path directory) {
    engine = Stores.engine(directory);
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            return time.nanos();
          }

          @Override
          public long wallMillis() {
            return time.wallMillis() + ahead.toMillis();
          }
        };
    kv =
        EmbeddedKv.open(
            engine, EmbeddedOptions.defaults().platform(time.platform().withClock(clock)));
  }

  Lease lease() {
    return kv.lease(TIME);
  }

  /** Returns how many records the expiry index has, those of leases included. */
  int indexRecords() {
    int count = 0;
    try (Cursor cursor =
        engine.scan(engine.table(StoreLayout.table(ExpiryIndex.KEYSPACE)), ScanRange.all())) {
      while (cursor.next()) {
        count++;
      }
    }
    return count;
  }

  /** Lets time pass in small steps until something on another thread has happened. */
  void passUntil(String what, BooleanSupplier condition) throws Exception {
    Awaits.until(
        what,
        () -> {
          time.advance(Duration.ofMillis(100));
          return condition.getAsBoolean();
        });
  }

  /**
   * Returns a lease as earlier releases keep it, in a process with a clock and threads of its own.
   */
  Lease lease(Kv store, Platform platform) {
    return Leases.begin(store, platform, pause -> LockSupport.parkNanos(pause.toNanos()), TIME);
  }

  /** Returns a lease of a process that dies at once. */
  Lease leaseOfTheDead() {
    Scheduler dead =
        new Scheduler() {
          @Override
          public void execute(Runnable task) {}

          @Override
          public Cancellable schedule(Runnable task, Duration delay) {
            return () -> {};
          }
        };
    return lease(kv, time.platform().withScheduler(dead));
  }

  @Override
  public void close() {
    kv.close();
  }

  /** A store whose transactions end as they are told to: after they were made, or before. */
  static final class FailingKv implements Kv {
    /** What the next transactions end with. */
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
