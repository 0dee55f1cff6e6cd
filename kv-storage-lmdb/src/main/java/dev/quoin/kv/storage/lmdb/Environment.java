package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.CloseGate;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.lmdbjava.Env;

/**
 * An LMDB environment guarded by a {@link CloseGate}. Every native call is made inside the gate. An
 * operation that needs exclusive access (growing the map, creating or dropping a table, closing)
 * closes the gate, waits for it to drain and does its work. It then installs a new gate, unless the
 * environment is closed.
 *
 * <p>Snapshots and cursors keep their read transactions open during exclusive operations. LMDB
 * requires that no transaction be active while the map is replaced, because it may hold pointers
 * into the map. An idle transaction holds only page numbers and a reader slot, but a native cursor
 * does hold pointers. Cursors therefore reopen their native cursor when {@link #mapGrowths}
 * changes. LMDB does not document this, so {@link NativeLibrary} accepts only version 0.9, and
 * {@code LmdbMapGrowthTest} tests the bundled release.
 */
final class Environment {
  private final Env<NativeBytes> env;
  private final String description;
  private final ReentrantLock exclusiveLock = new ReentrantLock();
  private volatile CloseGate gate;
  private volatile boolean closed;
  private final AtomicInteger mapGrowths = new AtomicInteger();
  private long mapBytes;

  Environment(Env<NativeBytes> env, String description, long mapBytes) {
    this.env = env;
    this.description = description;
    this.mapBytes = mapBytes;
    this.gate = new CloseGate(description);
  }

  /** Returns the LMDB environment, which may be used only inside the gate. */
  Env<NativeBytes> env() {
    return env;
  }

  /**
   * Enters the gate, first waiting for any exclusive operation to finish.
   *
   * @throws KvException CLOSED if the environment is closed
   */
  int enter() {
    while (true) {
      CloseGate current = gate;
      try {
        return current.enter();
      } catch (KvException e) {
        if (closed) {
          throw e;
        }
        awaitExclusiveOperation();
      }
    }
  }

  private void awaitExclusiveOperation() {
    exclusiveLock.lock();
    try {
      // Acquiring the lock means that the exclusive operation has finished.
    } finally {
      exclusiveLock.unlock();
    }
  }

  /** Leaves the gate. A gate is never replaced while a thread is inside it. */
  void leave(int ticket) {
    gate.leave(ticket);
  }

  boolean isClosed() {
    return closed;
  }

  void checkOpen() {
    if (closed) {
      gate.checkOpen();
    }
  }

  /** Returns the number of times the map has been replaced by a larger one. */
  int mapGrowths() {
    return mapGrowths.get();
  }

  /** Runs {@code work} exclusively. The caller must be the writer and outside the gate. */
  void exclusively(Runnable work) {
    exclusiveLock.lock();
    try {
      checkOpen();
      // Allocate first: without a new gate, every later call would wait forever.
      CloseGate reopened = new CloseGate(description);
      gate.close();
      try {
        work.run();
      } finally {
        if (!closed) {
          gate = reopened;
        }
      }
    } finally {
      exclusiveLock.unlock();
    }
  }

  /** Doubles the map. The caller must be the writer, outside the gate and any write transaction. */
  void grow() {
    exclusively(this::growNow);
  }

  /** Like {@link #grow}, for a caller that already has exclusive access. */
  void growNow() {
    long larger = Math.multiplyExact(mapBytes, 2L);
    try {
      env.setMapSize(larger);
    } catch (RuntimeException e) {
      // LMDB has already unmapped the old map, so the environment is unusable.
      closed = true;
      throw KvException.notApplied(
          ErrorCode.NO_SPACE,
          description
              + " was closed because its memory map could not grow to "
              + larger
              + " bytes: "
              + e.getMessage(),
          e);
    }
    mapBytes = larger;
    mapGrowths.incrementAndGet();
  }

  /** Returns the size of the map's address range. */
  long mapBytes() {
    return mapBytes;
  }

  /** Drains the gate, runs {@code work} and closes LMDB. Later calls only wait for the first. */
  void close(Runnable work) {
    exclusiveLock.lock();
    try {
      if (closed) {
        return;
      }
      closed = true;
      gate.close();
      try {
        work.run();
      } finally {
        env.close();
      }
    } finally {
      exclusiveLock.unlock();
    }
  }
}
