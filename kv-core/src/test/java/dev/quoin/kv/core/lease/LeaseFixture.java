package dev.quoin.kv.core.lease;

import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.reference.ManualScheduler;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.function.BooleanSupplier;

/** An embedded store on virtual time, with leases of healthy and failing clients. */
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

  /** Returns a lease whose client has its own clock and threads. */
  Lease lease(Platform platform) {
    return Leases.begin(kv, ForwardingStore.behind(kv), platform, TTL);
  }

  /** Returns a lease whose next commits fail: before they run if NOT_APPLIED, otherwise after. */
  Lease failingLease(Deque<KvException> failures) {
    Store store = ForwardingStore.behind(kv);
    Store failing =
        new ForwardingStore(store) {
          @Override
          public Response execute(Request request, long nanos) {
            KvException failure = failures.poll();
            if (failure != null && failure.outcome() == Outcome.NOT_APPLIED) {
              throw failure;
            }
            Response result = store.execute(request, nanos);
            if (failure != null) {
              throw failure;
            }
            return result;
          }
        };
    return Leases.begin(kv, failing, time.platform(), TTL);
  }

  /** Returns a lease that is never renewed, as if its client had crashed. */
  Lease crashedClientLease() {
    return lease(time.platform().withScheduler(new ManualScheduler()));
  }

  @Override
  public void close() {
    kv.close();
  }
}
