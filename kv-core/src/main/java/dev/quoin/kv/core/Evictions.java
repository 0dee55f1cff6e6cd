package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.meta.CapacityRecord;
import dev.quoin.kv.core.operation.EvictionLog;
import dev.quoin.kv.core.operation.Evictor;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the capacities of an embedded store's keyspaces, and runs their {@link Evictor}s. Steps run
 * in the background. Writers that outrun them must help, and so must closing, because a process may
 * end before any background step. Thread-safe.
 */
final class Evictions {
  private static final System.Logger LOG = System.getLogger(Evictions.class.getName());

  /** How long a step waits for key locks, unless a writer performs it. */
  private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(1);

  /** The number of entries to delete in one write, while their locks are held. */
  private static final int VICTIMS_PER_WRITE = 32;

  private final EmbeddedStore store;
  private final Table meta;
  private final BackgroundTask soon;
  private final BackgroundTask later;
  private volatile boolean closed;

  Evictions(EmbeddedStore store, Table meta) {
    this.store = store;
    this.meta = meta;
    Scheduler scheduler = store.options.platform().scheduler();
    this.soon = new BackgroundTask(scheduler, Duration.ZERO, this::run, Evictions::logFailure);
    this.later = new BackgroundTask(scheduler, Evictor.MIN_PAUSE, this::run, Evictions::logFailure);
  }

  /** Loads the capacities. Call it once the store is fully constructed. */
  void start() {
    closed = store.engine.isReadOnly();
    for (KeyspaceTable keyspace : store.directory.all()) {
      int number = keyspace.route().number();
      Bytes stored = store.engine.get(meta, CapacityRecord.key(number));
      if (stored != null) {
        CapacityRecord saved = CapacityRecord.decode(number, stored);
        Evictor evictor = new Evictor(saved.capacity(), saved.bound(), store.clock);
        install(keyspace, evictor);
        keyspace.evictionLog.loaded(saved.capacity());
        if (!closed) {
          // If this process crashes, the next one must measure the keyspace.
          save(keyspace, saved.capacity(), Evictor.Size.UNKNOWN, Durability.BUFFERED);
          schedule(evictor);
        }
      }
    }
  }

  List<EvictionLog.Summary> summaries() {
    return EvictionLog.summarize(
        store.directory.all().stream().map(keyspace -> keyspace.evictionLog));
  }

  Capacity capacity(String name) {
    Arguments.checkKeyspace(name);
    KeyspaceTable keyspace = store.directory.find(name);
    Evictor evictor = keyspace == null ? null : keyspace.evictor();
    return evictor == null ? Capacity.UNLIMITED : evictor.capacity();
  }

  /**
   * Implements {@link dev.quoin.kv.Kv#setCapacity}. No step of the old capacity runs afterwards.
   */
  void setCapacity(String name, Capacity capacity) {
    Evictor.check(name, capacity);
    if (store.engine.isReadOnly()) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "cannot set a capacity because the store is open read-only; reopen it for writing");
    }
    if (capacity.equals(capacity(name))) {
      return;
    }
    KeyspaceTable keyspace = store.directory.findOrCreate(name);
    keyspace.evictionLock.lock();
    try {
      if (capacity.isUnlimited()) {
        store.engine.delete(
            meta,
            CapacityRecord.key(keyspace.route().number()),
            StoreLayout.strongest(store.engine));
        install(keyspace, null);
      } else {
        save(keyspace, capacity, Evictor.Size.UNKNOWN, StoreLayout.strongest(store.engine));
        install(keyspace, new Evictor(capacity, Evictor.Size.UNKNOWN, store.clock));
        soon.request();
      }
      keyspace.evictionLog.capacity(capacity);
    } finally {
      keyspace.evictionLock.unlock();
    }
  }

  private void install(KeyspaceTable keyspace, @Nullable Evictor evictor) {
    keyspace.evictor(evictor);
    store.directory.lifetimes().redefine(keyspace::definition);
  }

  private void save(
      KeyspaceTable keyspace, Capacity capacity, Evictor.Size bound, Durability durability) {
    int number = keyspace.route().number();
    store.engine.put(
        meta,
        CapacityRecord.key(number),
        new CapacityRecord(capacity, bound).encode(number),
        durability);
  }

  /** Reports puts, after the engine write. Never throws. */
  void written(KeyspaceTable keyspace, long entries, long bytes) {
    Evictor evictor = keyspace.evictor();
    if (evictor != null) {
      evictor.written(entries, bytes);
      schedule(evictor);
    }
  }

  private void schedule(Evictor evictor) {
    if (evictor.isInPass() || evictor.isUrgent()) {
      soon.request();
    } else if (evictor.mayExceed()) {
      later.request();
    }
  }

  /**
   * Evicts on the calling thread while the background is too far behind, for about half of the
   * caller's remaining time at most. Call it without key locks, before a write.
   */
  void keepUp(KeyspaceTable keyspace, Deadline caller) {
    Evictor evictor = keyspace.evictor();
    if (evictor == null || !evictor.isBehind() || keyspace.evictionDamage != null) {
      return;
    }
    Deadline deadline =
        new Deadline(store.clock, store.clock.nanos() + caller.remainingNanos() / 2);
    ReentrantLock lock = keyspace.evictionLock;
    try {
      if (lock.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
        try {
          while (isCurrent(keyspace, evictor)
              && evictor.isBehind()
              && deadline.remainingNanos() > 0) {
            step(keyspace, evictor, deadline);
          }
        } finally {
          lock.unlock();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (KvException e) {
      LOG.log(System.Logger.Level.DEBUG, "could not evict entries; a later step will retry", e);
    }
  }

  /** Rejects a put with DAMAGED if the engine cannot list the keys, so that none can be evicted. */
  static void checkEvictable(KeyspaceTable keyspace) {
    KvException damage = keyspace.evictionDamage;
    if (damage != null) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "keyspace %s cannot stay within its capacity, because some of its keys are unreadable; drop it, remove the capacity, or run \"kv salvage\": %s"
              .formatted(keyspace.route().name(), damage.getMessage()),
          damage);
    }
  }

  private boolean isCurrent(KeyspaceTable keyspace, Evictor evictor) {
    return !closed && !keyspace.isDropped() && evictor.equals(keyspace.evictor());
  }

  /** Performs one step for each keyspace that is due. One that fails does not stop the others. */
  private void run() {
    KvException failure = null;
    for (KeyspaceTable keyspace : store.directory.all()) {
      Evictor evictor = keyspace.evictor();
      if (evictor == null) {
        continue;
      }
      keyspace.evictionLock.lock();
      try {
        if (isCurrent(keyspace, evictor) && evictor.isDue()) {
          step(keyspace, evictor, Deadline.after(store.clock, LOCK_TIMEOUT));
        }
        schedule(evictor);
      } catch (KvException e) {
        failure = keyspace.isDropped() ? failure : e;
      } finally {
        keyspace.evictionLock.unlock();
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private void step(KeyspaceTable keyspace, Evictor evictor, Deadline deadline) {
    try {
      List<Evictor.Victim> victims = evictor.step(keyspace.reader(), store.expiries.now());
      for (int from = 0; from < victims.size(); from += VICTIMS_PER_WRITE) {
        int to = Math.min(victims.size(), from + VICTIMS_PER_WRITE);
        evict(keyspace, victims.subList(from, to), deadline);
      }
      if (!evictor.isInPass()) {
        keyspace.evictionDamage = null;
      }
    } catch (RuntimeException | Error e) {
      if (e instanceof KvException known && known.code() == ErrorCode.DAMAGED) {
        keyspace.evictionDamage = known;
      }
      evictor.forget();
      throw e;
    }
  }

  private void evict(KeyspaceTable keyspace, List<Evictor.Victim> victims, Deadline deadline) {
    int number = keyspace.route().number();
    BitSet stripes = StripedLocks.none();
    victims.forEach(victim -> stripes.set(StripedLocks.stripe(number, victim.key())));
    int evicted =
        Commit.run(
            store,
            stripes,
            store.cleanup,
            deadline,
            commit -> {
              int removed = 0;
              for (Evictor.Victim victim : victims) {
                removed += victim.removeFrom(commit.view(), number) ? 1 : 0;
              }
              return removed;
            });
    keyspace.evictionLog.evicted(evicted, store.clock.nanos());
  }

  private static void logFailure(Throwable failure) {
    LOG.log(System.Logger.Level.WARNING, "failed to evict entries; will retry", failure);
  }

  /** Stops the background steps, does the work that cannot wait, and saves the bounds. */
  void close() {
    if (closed) {
      return;
    }
    closed = true;
    soon.close();
    later.close();
    for (KeyspaceTable keyspace : store.directory.all()) {
      keyspace.evictionLock.lock();
      try {
        Evictor evictor = keyspace.evictor();
        if (evictor != null) {
          finish(keyspace, evictor);
          save(keyspace, evictor.capacity(), evictor.bound(), Durability.BUFFERED);
        }
      } catch (RuntimeException | Error e) {
        logFailure(e);
      } finally {
        keyspace.evictionLock.unlock();
      }
    }
  }

  /**
   * Leaves a small excess of a large keyspace to a later process, so that short runs share the cost
   * of a pass. A second pass covers the writes during one that was already in progress.
   */
  private void finish(KeyspaceTable keyspace, Evictor evictor) {
    for (int passes = 0;
        passes < 2 && (evictor.isUrgent() || (evictor.mayExceed() && evictor.isSmall()));
        passes++) {
      do {
        step(keyspace, evictor, Deadline.after(store.clock, LOCK_TIMEOUT));
      } while (evictor.isInPass());
    }
  }
}
