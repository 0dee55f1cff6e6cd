package dev.quoin.kv.records;

import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/**
 * Warns a test that has given its clock to the store, but not to the record store, and would wait
 * in vain for a delayed job, or run a real thread inside a simulation. Taking the store's clock
 * instead would stop the jobs of tests in which it stands still.
 */
final class ClockMismatch {
  private static final Logger LOG = System.getLogger(Workers.class.getName());

  private ClockMismatch() {}

  static void warnOnce(StoreContext context) {
    Clock system = Platform.system().clock();
    Store store = Store.of(context.keyspace());
    if (context.platform().clock().equals(system)
        && store != null
        && !store.platform().clock().equals(system)
        && !context.shared().hasReportedClock.getAndSet(true)) {
      LOG.log(
          Level.WARNING,
          "The store has its own clock, but the jobs, tasks and index builds of record store %s use the system's clock and threads. Call RecordStore.withPlatform with the platform of your TestClock or VirtualCluster."
              .formatted(Escapes.of(context.name())));
    }
  }
}
