package dev.quoin.kv.core;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.SerialTask;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Durability;
import java.util.BitSet;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a store with {@link Durability#SYNC} that are in the engine, but may not be durable
 * yet. In any other store, nothing is ever pending. Thread-safe.
 *
 * <p><b>A call that may write reports only what is durable</b>, whether it wrote, was refused or
 * found nothing to do. These invariants ensure that:
 *
 * <ol>
 *   <li>A {@link Commit} writes without a sync, and takes a <i>ticket</i> before it unlocks its
 *       keys. If it has written nothing, it takes the last ticket of its stripes instead.
 *   <li>A sync covers every ticket that was issued before it began.
 *   <li>Every commit ends in {@link #end}, also if it fails. That waits for its ticket, or adds the
 *       ticket to the caller's {@link SyncGroup}, which returns no result before it has waited.
 *   <li>{@link WriteFeed} shows a write to watches only once its ticket is synced.
 * </ol>
 *
 * <p>The next writer of a key can thus see a write before it is durable, and share its sync, but
 * cannot answer before. This is the early lock release of DeWitt et al., "Implementation Techniques
 * for Main Memory Database Systems" (1984).
 *
 * <p>There are two exceptions. If the engine has {@link Capability#COSTLY_BUFFERED_WRITES}, a
 * commit without a group syncs under its locks, and needs no ticket. And no caller waits for {@link
 * EmbeddedStore#cleanup}, unless a later answer depends on it.
 */
final class PendingSyncs {
  /** The ticket that needs no wait. */
  static final long NONE = 0;

  private final EmbeddedStore store;
  private final boolean isInUse;
  private final boolean syncsWithEachWrite;

  /** The last ticket of each stripe, guarded by that stripe's lock. */
  private final long[] lastTickets;

  /** The last ticket. Its write, and that of each earlier one, has returned from the engine. */
  private final AtomicLong issued = new AtomicLong();

  private final AtomicLong synced = new AtomicLong();

  /** The groups that wait without a thread. The first one's sync covers all that are queued. */
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  private final SerialTask drain;

  /** Lets the writers that wait for room in the feed proceed one at a time. */
  private final ReentrantLock roomLock = new ReentrantLock(true);

  PendingSyncs(EmbeddedStore store, Scheduler scheduler) {
    this.store = store;
    this.isInUse = store.durability == Durability.SYNC;
    this.syncsWithEachWrite =
        store.engine.capabilities().contains(Capability.COSTLY_BUFFERED_WRITES);
    this.lastTickets = new long[isInUse ? StripedLocks.STRIPES : 0];
    this.drain = new SerialTask(scheduler::executeBlocking, this::drain);
  }

  /** Returns whether a commit is quick if its group syncs for it. */
  boolean canDefer() {
    return isInUse && !syncsWithEachWrite;
  }

  /**
   * Begins a commit that holds no lock yet, and returns the durability with which it writes to the
   * engine. While too many changes wait for the disk, this waits too, if the caller may.
   */
  Durability begin(@Nullable SyncGroup group) {
    if (store.feed.isFull() && (group == null || group.mayBlock())) {
      awaitRoom();
    }
    boolean syncsLater = group == null ? canDefer() : isInUse || group.isCleanup();
    return syncsLater ? Durability.BUFFERED : store.durability;
  }

  private void awaitRoom() {
    roomLock.lock();
    try {
      while (store.feed.isFull() && !isSynced(last())) {
        await(last(), false);
      }
    } finally {
      roomLock.unlock();
    }
  }

  /**
   * Ends a commit that has unlocked its keys.
   *
   * @param group waits instead of this method; null to wait here
   * @param refusal what the commit is about to throw, which a failed sync must not replace
   */
  void end(
      @Nullable SyncGroup group, long ticket, boolean hasWritten, @Nullable Throwable refusal) {
    if (group != null) {
      group.add(ticket, hasWritten);
      return;
    }
    try {
      await(ticket, hasWritten);
    } catch (KvException e) {
      if (refusal == null) {
        throw e;
      }
      refusal.addSuppressed(e);
    }
  }

  /** Returns the ticket of a write that has left the engine. The caller holds the stripe. */
  long add(int stripe) {
    if (!isInUse) {
      return NONE;
    }
    lastTickets[stripe] = issued.incrementAndGet();
    return lastTickets[stripe];
  }

  /** Like {@link #add(int)}, for several stripes. */
  long add(BitSet stripes) {
    if (!isInUse) {
      return NONE;
    }
    long ticket = issued.incrementAndGet();
    for (int stripe = stripes.nextSetBit(0); stripe >= 0; stripe = stripes.nextSetBit(stripe + 1)) {
      lastTickets[stripe] = ticket;
    }
    return ticket;
  }

  /** Returns a ticket that covers every write to some stripes, which the caller holds. */
  long lastOf(BitSet stripes) {
    long last = NONE;
    if (!isSynced(last())) {
      for (int stripe = stripes.nextSetBit(0);
          stripe >= 0;
          stripe = stripes.nextSetBit(stripe + 1)) {
        last = Math.max(last, lastTickets[stripe]);
      }
    }
    return last;
  }

  /**
   * Returns true only if all that earlier reads of a stripe have seen is durable. It takes no lock:
   * a write that is visible holds its stripe until it has a ticket.
   */
  boolean isQuiet(int stripe) {
    return !isInUse || (!store.locks.isLocked(stripe) && isSynced(last()));
  }

  boolean isSynced(long ticket) {
    return ticket <= synced.get();
  }

  /** Returns a ticket that covers every write so far. */
  long last() {
    return issued.get();
  }

  /**
   * Blocks until a ticket's write and all earlier ones are durable. The engine lets concurrent
   * callers share a sync.
   *
   * @throws KvException if the sync fails: IN_DOUBT if the caller has written, and otherwise
   *     NOT_APPLIED
   */
  void await(long ticket, boolean hasWritten) {
    try {
      sync(ticket);
    } catch (RuntimeException e) {
      ErrorCode code = e instanceof KvException known ? known.code() : ErrorCode.INTERNAL;
      String why = e instanceof KvException ? e.getMessage() : "the sync failed with " + e;
      throw hasWritten
          ? KvException.inDoubt(code, "the write was applied, but may not be durable: " + why, e)
          : KvException.notApplied(
              code, "the call depends on a write that may not be durable: " + why, e);
    }
  }

  private void sync(long ticket) {
    if (ticket == NONE || isSynced(ticket)) {
      return;
    }
    long covered = last();
    try {
      store.engine.sync();
    } catch (KvException e) {
      if (e.code() != ErrorCode.CLOSED || !store.awaitCleanClose()) {
        throw e;
      }
    }
    synced.accumulateAndGet(covered, Math::max);
    store.feed.publishSynced();
  }

  /** Queues a task that awaits a sync and answers its callers. It must handle its own failures. */
  void queue(Runnable answer) {
    waiting.add(answer);
    try {
      drain.run();
    } catch (RuntimeException | OutOfMemoryError noThread) {
      drain();
    }
  }

  private void drain() {
    for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
      next.run();
    }
  }
}
