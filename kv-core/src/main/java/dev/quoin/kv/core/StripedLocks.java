package dev.quoin.kv.core;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Turns;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The locks that serialize the writes of each key. A key's hash selects its stripe. Stripes are
 * locked in ascending order to prevent deadlock. Waiting does not pin a virtual thread.
 *
 * <p>There are many stripes, so that a commit seldom finds another key's write {@linkplain
 * PendingSyncs pending} in its own. Adjacent ones share a lock, because a snapshot must take all
 * locks, and a writer holds one only briefly.
 *
 * <p>Virtual threads can be numerous, and each waiter that gives up has the JDK search the lock's
 * whole queue. They therefore take {@link Turns} at waiting in it. That also keeps the wait short
 * for a thread that already holds a lock, and for background work such as a lease's renewal.
 */
final class StripedLocks {
  static final int STRIPES = 1024;

  /** The binary logarithm of the number of stripes that share a lock. */
  private static final int SHARING_SHIFT = 4;

  /** The set of each single stripe, so that a write of one key allocates none. */
  private static final BitSet[] SINGLE = new BitSet[STRIPES];

  static {
    for (int stripe = 0; stripe < STRIPES; stripe++) {
      SINGLE[stripe] = new BitSet(stripe + 1);
      SINGLE[stripe].set(stripe);
    }
  }

  private final int shift;
  private final ReentrantLock[] locks;
  private final BitSet all = new BitSet(STRIPES);

  /**
   * By lock. Callers that need all locks have a queue of their own, or a burst of them would delay
   * every write to the keys of the first lock.
   */
  private final Turns<Object> virtualWaiters = new Turns<>(1);

  /**
   * Creates the locks. If writers hold them while they wait for each other's commit, each stripe
   * has its own.
   */
  StripedLocks(boolean areHeldForLong) {
    shift = areHeldForLong ? 0 : SHARING_SHIFT;
    locks = new ReentrantLock[STRIPES >> shift];
    Arrays.setAll(locks, i -> new ReentrantLock());
    all.set(0, STRIPES);
  }

  /**
   * Acquires the lock of one stripe.
   *
   * @throws KvException DEADLINE_EXCEEDED after {@code nanos}; CANCELLED if the thread is
   *     interrupted, whose interrupt status is kept
   */
  ReentrantLock lock(int stripe, long nanos) {
    ReentrantLock lock = locks[stripe >> shift];
    acquire(lock, lock, nanos);
    return lock;
  }

  boolean isLocked(int stripe) {
    return locks[stripe >> shift].isLocked();
  }

  /** Waits until the current holder of a stripe, if any, has released it. */
  void awaitRelease(int stripe, Deadline deadline) {
    lock(SINGLE[stripe], deadline);
    unlock(SINGLE[stripe]);
  }

  /** Returns the stripe of one key, as a set that the caller must not modify. */
  static BitSet stripes(int keyspace, Bytes key) {
    return SINGLE[stripe(keyspace, key)];
  }

  /** Returns the stripes of the keys in a batch. */
  static BitSet stripes(int keyspace, List<Batch.Write> writes) {
    BitSet stripes = new BitSet(STRIPES);
    for (int i = 0; i < writes.size(); i++) {
      stripes.set(stripe(keyspace, writes.get(i).key()));
    }
    return stripes;
  }

  /** Returns an empty set of stripes. */
  static BitSet none() {
    return new BitSet(STRIPES);
  }

  BitSet all() {
    return all;
  }

  /** Acquires several stripes. If this throws, none of them is held. */
  void lock(BitSet stripes, Deadline deadline) {
    int next = nextLock(stripes, 0);
    try {
      for (; next >= 0; next = nextLock(stripes, next + 1)) {
        if (!locks[next].tryLock()) {
          acquire(locks[next], stripes.equals(all) ? this : locks[next], deadline.remainingNanos());
        }
      }
    } catch (RuntimeException | Error e) {
      for (int taken = nextLock(stripes, 0); taken < next; taken = nextLock(stripes, taken + 1)) {
        locks[taken].unlock();
      }
      throw e;
    }
  }

  void unlock(BitSet stripes) {
    for (int held = nextLock(stripes, 0); held >= 0; held = nextLock(stripes, held + 1)) {
      locks[held].unlock();
    }
  }

  /** Returns the first lock from {@code from} on that guards one of the stripes, or -1. */
  private int nextLock(BitSet stripes, int from) {
    return stripes.nextSetBit(from << shift) >> shift;
  }

  private void acquire(ReentrantLock lock, Object queue, long nanos) {
    if (lock.tryLock()) {
      return;
    }
    try {
      boolean isLocked =
          (Thread.currentThread().isVirtual() && !holdsAny())
              ? tryLockInTurn(lock, queue, nanos)
              : lock.tryLock(nanos, TimeUnit.NANOSECONDS);
      if (!isLocked) {
        throw KvException.notApplied(
            ErrorCode.DEADLINE_EXCEEDED,
            "timed out waiting for a key that another write has locked");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KvException.notApplied(
          ErrorCode.CANCELLED,
          "interrupted while waiting for a key that another write has locked",
          e);
    }
  }

  private boolean holdsAny() {
    for (ReentrantLock lock : locks) {
      if (lock.isHeldByCurrentThread()) {
        return true;
      }
    }
    return false;
  }

  private boolean tryLockInTurn(ReentrantLock lock, Object queue, long nanos)
      throws InterruptedException {
    Clock realTime = Platform.system().clock(); // as in the lock's own wait
    long began = realTime.nanos();
    try (var turn = virtualWaiters.enter(queue)) {
      return turn.await(nanos)
          && lock.tryLock(nanos - (realTime.nanos() - began), TimeUnit.NANOSECONDS);
    }
  }

  static int stripe(int keyspace, Bytes key) {
    int hash = (key.hashCode() + keyspace) * 0x9E3779B9;
    return hash >>> 22;
  }
}
