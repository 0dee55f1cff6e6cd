package dev.quoin.kv.core;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.operation.ExpirySweep;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.LeaseIndex;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides the time by which an embedded store's entries expire, and paces its {@link
 * ExpirySweeper}. Sweeps run in the background, periodically and as writes add index records.
 * Writers that outrun them must help, and so must opening and closing, because a process may end
 * before any background sweep. Does nothing until an entry has an expiry. Thread-safe.
 */
final class Expiries {
  private static final System.Logger LOG = System.getLogger(Expiries.class.getName());

  private static final Duration STEP_PAUSE = Duration.ofMillis(1);

  /** How long a sweep waits for key locks before it gives up until the next period. */
  private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(1);

  /** How long opening or closing the store may keep starting steps. */
  private static final Duration OPEN_OR_CLOSE_TIMEOUT = Duration.ofSeconds(1);

  /** The number of added records that call for a step, which can remove twice as many. */
  private static final int ADDED_PER_STEP = ExpirySweeper.RECORDS_PER_STEP / 2;

  /** The backlog at which writers perform steps themselves. */
  private static final int MAX_BACKLOG = 8 * ADDED_PER_STEP;

  private final EmbeddedStore store;
  private final StorageEngine engine;
  private final StripedLocks locks;
  private final HybridLogicalClock time;
  private final BackgroundTask ticks;
  private final BackgroundTask steps;
  private final ReentrantLock creationLock = new ReentrantLock();

  /** Serializes sweeps. Acquired before any key lock. */
  private final ReentrantLock sweepLock = new ReentrantLock();

  private final ExpirySweeper sweeper;

  /** The number of added records that no step has accounted for. */
  private final AtomicLong backlog = new AtomicLong();

  private volatile @Nullable Table index;
  private volatile boolean hasLeases;

  Expiries(EmbeddedStore store) {
    this.store = store;
    this.engine = store.engine;
    this.locks = store.locks;
    this.time = store.revisions.time();
    this.sweeper = new ExpirySweeper(store);
    Scheduler scheduler = store.options.platform().scheduler();
    this.ticks =
        new BackgroundTask(scheduler, ExpirySweep.PERIOD, this::tick, Expiries::logFailure);
    this.steps =
        new BackgroundTask(scheduler, STEP_PAUSE, () -> sweep(false), Expiries::logFailure);
  }

  /** Opens the index if the store has one. Call it once the store is fully constructed. */
  void start() {
    if (engine.tableNames().contains(StoreLayout.table(ExpiryIndex.KEYSPACE))) {
      if (engine.isReadOnly()) {
        index = engine.table(StoreLayout.table(ExpiryIndex.KEYSPACE));
      } else {
        index = index();
        backlog.incrementAndGet(); // one step for the records of earlier processes
        clearBacklog();
      }
    }
  }

  /** Returns whether an entry may have an expiry. Becomes true before the first one is written. */
  boolean isInUse() {
    return index != null;
  }

  /** Returns the hybrid time that decides which entries have expired. */
  long now() {
    return index == null ? KeyspaceReader.NOTHING_EXPIRES : time.now();
  }

  /** Returns the time of {@link #now} in milliseconds since 1970, even if nothing expires yet. */
  long nowMillis() {
    return HybridLogicalClock.millis(time.now());
  }

  /** Returns the {@link ExpiryIndex} table. The first call creates it and starts the sweeps. */
  Table index() {
    Table known = index;
    if (known != null) {
      return known;
    }
    creationLock.lock();
    try {
      known = index;
      if (known == null) {
        StoreLayout.EMBEDDED.requireExpirySupport(engine);
        known = engine.table(StoreLayout.table(ExpiryIndex.KEYSPACE));
        // Renewing a lease and cleaning up after one write only to this table.
        engine.keepRoomFor(known);
        index = known;
        ticks.request();
      }
      return known;
    } finally {
      creationLock.unlock();
    }
  }

  /** Protects leases from forward jumps of the wall clock from now on. */
  void protectLeases() {
    if (!hasLeases) {
      hasLeases = true;
      time.holdBackJumps();
    }
  }

  /** After a forward jump of the wall clock, extends the leases and advances the store's time. */
  private void followJump() {
    long to = hasLeases ? time.holdBackJumps() : 0;
    if (to == 0) {
      return;
    }
    Deadline deadline = Deadline.after(store.clock, LOCK_TIMEOUT);
    // The locks outlast the commit, or the jump would end a lease that is renewed in between.
    locks.lock(locks.all(), deadline);
    try {
      Commit.runUnsynced(
          store,
          locks.all(),
          deadline,
          view -> {
            long from = view.instant();
            view.stampWithoutRevision(Math.max(from, to));
            LeaseIndex.extend(from, Math.max(from, to), Integer.MAX_VALUE, view);
          });
      time.observe(to);
      time.holdBackJumps();
    } finally {
      locks.unlock(locks.all());
    }
  }

  /** Reports records that a write has added, and when the first is due. Never throws. */
  void added(int records, long earliestMillis) {
    sweeper.revisit(earliestMillis);
    if (backlog.addAndGet(records) >= ADDED_PER_STEP) {
      steps.request();
    }
    // Restarts the ticks if the scheduler has rejected them.
    ticks.request();
  }

  /**
   * Sweeps on the calling thread while the background is too far behind, for about half of the
   * caller's remaining time at most. Call it without key locks, before a write that may add
   * records.
   */
  void keepUp(Deadline deadline) {
    if (backlog.get() >= MAX_BACKLOG) {
      sweepWhile(
          () -> backlog.get() >= MAX_BACKLOG,
          new Deadline(store.clock, store.clock.nanos() + deadline.remainingNanos() / 2));
    }
  }

  /** Sweeps on the calling thread, for the added records and the expired entries. Never throws. */
  private void clearBacklog() {
    try {
      if (backlog.get() > 0) {
        sweepWhile(
            () -> backlog.get() > 0 || sweeper.hasMoreDue(),
            Deadline.after(store.clock, OPEN_OR_CLOSE_TIMEOUT));
      }
    } catch (RuntimeException | Error e) {
      logFailure(e);
    }
  }

  /** Deletes all entries that have expired, and all stale records, on the calling thread. */
  void sweepAll() {
    // Writers that must sweep get the lock between the steps.
    for (boolean isFirst = true, hasMore = index != null; hasMore; isFirst = false) {
      sweepLock.lock();
      try {
        if (isFirst) {
          sweeper.beginFullPass();
        }
        step(Deadline.after(store.clock, LOCK_TIMEOUT));
        hasMore = sweeper.hasMoreDue() || sweeper.isInFullPass();
      } finally {
        sweepLock.unlock();
      }
    }
  }

  private void sweepWhile(BooleanSupplier isOwed, Deadline deadline) {
    try {
      if (sweepLock.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
        try {
          while (isOwed.getAsBoolean() && deadline.remainingNanos() > 0) {
            step(deadline);
          }
        } finally {
          sweepLock.unlock();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (KvException e) {
      LOG.log(
          System.Logger.Level.DEBUG,
          "could not delete expired entries; a later sweep will retry",
          e);
    }
  }

  private void tick() {
    ticks.request();
    try {
      sweep(true);
    } finally {
      followJump();
    }
  }

  private void sweep(boolean isTick) {
    sweepLock.lock();
    try {
      if (isTick) {
        sweeper.tick();
      }
      step(Deadline.after(store.clock, LOCK_TIMEOUT));
    } finally {
      sweepLock.unlock();
    }
  }

  @GuardedBy("sweepLock")
  private void step(Deadline deadline) {
    long added = Math.min(backlog.get(), ADDED_PER_STEP);
    backlog.addAndGet(-added);
    if (sweeper.step(added, deadline) || backlog.get() >= ADDED_PER_STEP) {
      steps.request();
    }
  }

  private static void logFailure(Throwable failure) {
    LOG.log(System.Logger.Level.WARNING, "failed to delete expired entries; will retry", failure);
  }

  /** Stops the background sweeps, and does the work that they still owe. */
  void close() {
    ticks.close();
    steps.close();
    clearBacklog();
  }
}
