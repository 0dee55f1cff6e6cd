package dev.quoin.kv.core;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Durability;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The writes of a store with {@link Durability#SYNC} that are in the engine, but may not be durable
 * yet. In any other store, nothing is ever pending. Thread-safe.
 *
 * <p>A {@link Commit} writes without a sync, takes a <i>ticket</i>, unlocks its keys, and only then
 * waits for the disk. Writers of the same key thus share a sync. The next commit can see the write
 * before it is durable, but cannot answer before: if it writes, its own sync covers all earlier
 * writes, and otherwise it waits for the last ticket of its stripes. This is the early lock release
 * of DeWitt et al., "Implementation Techniques for Main Memory Database Systems" (1984).
 *
 * <p>If the engine has {@link Capability#COSTLY_BUFFERED_WRITES}, a commit that waits by itself
 * syncs under its locks, and needs no ticket.
 */
final class PendingSyncs {
  /** The ticket for which nobody has to wait. */
  static final long NONE = 0;

  private final EmbeddedStore store;
  private final boolean isInUse;
  private final boolean syncsWithEachWrite;

  /** The last ticket of each stripe, guarded by that stripe's lock. */
  private final long[] lastTickets;

  /** The last ticket. Its write, and that of each earlier one, has returned from the engine. */
  private final AtomicLong issued = new AtomicLong();

  private final AtomicLong synced = new AtomicLong();

  PendingSyncs(EmbeddedStore store) {
    this.store = store;
    this.isInUse = store.durability == Durability.SYNC;
    this.syncsWithEachWrite =
        store.engine.capabilities().contains(Capability.COSTLY_BUFFERED_WRITES);
    this.lastTickets = new long[isInUse ? StripedLocks.STRIPES : 0];
  }

  /** Returns the durability with which a commit writes to the engine. */
  Durability engineDurability(Commit.Wait wait) {
    return switch (wait) {
      case HERE -> isInUse && !syncsWithEachWrite ? Durability.BUFFERED : store.durability;
      case IN_CALLER -> isInUse ? Durability.BUFFERED : store.durability;
      case NEVER -> Durability.BUFFERED;
    };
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
    if (!isSynced(issued.get())) {
      for (int stripe = stripes.nextSetBit(0);
          stripe >= 0;
          stripe = stripes.nextSetBit(stripe + 1)) {
        last = Math.max(last, lastTickets[stripe]);
      }
    }
    return last;
  }

  boolean isSynced(long ticket) {
    return ticket <= synced.get();
  }

  /** Returns a ticket that covers every write so far. */
  long last() {
    return issued.get();
  }

  /** Returns whether a commit is quick if its caller syncs for it. */
  boolean canDefer() {
    return isInUse && !syncsWithEachWrite;
  }

  /**
   * Blocks until a ticket's write and all earlier ones are durable. The engine lets concurrent
   * callers share a sync.
   *
   * @throws KvException IN_DOUBT if the sync fails, because the writes are already applied
   */
  void await(long ticket) {
    if (ticket == NONE || isSynced(ticket)) {
      return;
    }
    long covered = issued.get();
    try {
      store.engine.sync();
    } catch (KvException e) {
      if (e.code() != ErrorCode.CLOSED || !store.awaitCleanClose()) {
        throw KvException.inDoubt(
            e.code(), "the write was applied, but may not be durable: " + e.getMessage(), e);
      }
    } catch (RuntimeException e) {
      throw KvException.inDoubt(ErrorCode.INTERNAL, "the sync failed with " + e, e);
    }
    synced.accumulateAndGet(covered, Math::max);
    store.feed.publishSynced();
  }

  /** Like {@link #await}, for a commit that has written nothing, and so cannot be in doubt. */
  void awaitOthers(long ticket) {
    try {
      await(ticket);
    } catch (KvException e) {
      throw KvException.notApplied(
          e.code(), "the result depends on an earlier write: " + e.getMessage(), e);
    }
  }

  /** Like {@link #await}, before a failure is reported, which a failed sync must not replace. */
  void awaitBefore(Throwable failure, long ticket) {
    try {
      await(ticket);
    } catch (KvException e) {
      failure.addSuppressed(e);
    }
  }
}
