package dev.quoin.kv.core;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The locks that serialize the writes of each key. A key's hash selects its stripe, and there are
 * enough stripes that writers waiting for the same sync seldom share one. Stripes are locked in
 * ascending order to prevent deadlock. Waiting does not pin a virtual thread.
 */
final class StripedLocks {
  static final int STRIPES = 1024;

  /** The set of each single stripe, so that a write of one key allocates none. */
  private static final BitSet[] SINGLE = new BitSet[STRIPES];

  static {
    for (int stripe = 0; stripe < STRIPES; stripe++) {
      SINGLE[stripe] = new BitSet(stripe + 1);
      SINGLE[stripe].set(stripe);
    }
  }

  private final ReentrantLock[] locks = new ReentrantLock[STRIPES];
  private final BitSet all = new BitSet(STRIPES);

  StripedLocks() {
    for (int stripe = 0; stripe < STRIPES; stripe++) {
      locks[stripe] = new ReentrantLock();
    }
    all.set(0, STRIPES);
  }

  /**
   * Acquires the lock of one key.
   *
   * @throws KvException DEADLINE_EXCEEDED after {@code nanos}; CANCELLED if the thread is
   *     interrupted, whose interrupt status is kept
   */
  ReentrantLock lock(int keyspace, Bytes key, long nanos) {
    ReentrantLock lock = locks[stripe(keyspace, key)];
    acquire(lock, nanos);
    return lock;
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
    int stripe = stripes.nextSetBit(0);
    try {
      while (stripe >= 0) {
        ReentrantLock lock = locks[stripe];
        if (!lock.tryLock()) {
          acquire(lock, deadline.remainingNanos());
        }
        stripe = stripes.nextSetBit(stripe + 1);
      }
    } catch (RuntimeException | Error e) {
      for (int taken = stripes.nextSetBit(0);
          taken < stripe;
          taken = stripes.nextSetBit(taken + 1)) {
        locks[taken].unlock();
      }
      throw e;
    }
  }

  void unlock(BitSet stripes) {
    for (int stripe = stripes.nextSetBit(0); stripe >= 0; stripe = stripes.nextSetBit(stripe + 1)) {
      locks[stripe].unlock();
    }
  }

  private static void acquire(ReentrantLock lock, long nanos) {
    if (lock.tryLock()) {
      return;
    }
    try {
      if (!lock.tryLock(nanos, TimeUnit.NANOSECONDS)) {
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

  static int stripe(int keyspace, Bytes key) {
    int hash = (key.hashCode() + keyspace) * 0x9E3779B9;
    return hash >>> 22;
  }
}
