package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.TxnFlags;

/**
 * A pool of read transactions, which are reset while idle. Starting a new transaction takes a slot
 * in LMDB's reader table and several allocations; renewing a reset one takes neither.
 *
 * <p>Idle readers are striped by thread ID to avoid contention. Snapshots and cursors hold a reader
 * until they are closed, so some readers are reserved for point reads.
 */
final class ReaderPool {
  private static final int STRIPES = 64;

  /** The array distance between two stripes: one cache line. */
  private static final int STRIDE = 16;

  private static final long PAUSE_NANOS = 100_000;

  private final Environment environment;
  private final ReadAhead readAhead;
  private final Clock clock;
  private final int maxReaders;
  private final int maxPinned;
  private final long waitNanos;
  private final AtomicReferenceArray<@Nullable Reader> idle =
      new AtomicReferenceArray<>(STRIPES * STRIDE);
  private final Queue<Reader> spare = new ConcurrentLinkedQueue<>();
  private final AtomicInteger created = new AtomicInteger();
  private final AtomicInteger pinned = new AtomicInteger();

  ReaderPool(
      Environment environment, ReadAhead readAhead, Clock clock, int maxReaders, Duration wait) {
    this.environment = environment;
    this.readAhead = readAhead;
    this.clock = clock;
    this.maxReaders = maxReaders;
    this.maxPinned = maxReaders - Math.max(1, Math.min(16, maxReaders / 4));
    this.waitNanos = wait.toNanos();
  }

  /** Returns an active reader, or null if all are in use. The caller must be inside the gate. */
  @Nullable Reader tryTake() {
    Reader reader = idle.getAndSet(stripe(), null);
    if (reader == null) {
      reader = spare.poll();
    }
    if (reader == null && created.get() >= Math.min(maxReaders, STRIPES)) {
      reader = stealIdle();
    }
    if (reader == null) {
      return create();
    }
    boolean begun = false;
    try {
      reader.begin();
      begun = true;
      return reader;
    } finally {
      if (!begun) {
        discard(reader);
      }
    }
  }

  /** Resets a reader and returns it to the pool. The caller must be inside the gate. */
  void giveBack(Reader reader) {
    reader.end();
    if (!idle.compareAndSet(stripe(), null, reader)) {
      spare.add(reader);
    }
  }

  /** Like {@link #tryTake}, but for snapshots and cursors, which may not use reserved readers. */
  @Nullable Reader tryPin() {
    if (pinned.incrementAndGet() > maxPinned) {
      pinned.decrementAndGet();
      return null;
    }
    Reader reader = null;
    try {
      reader = tryTake();
      return reader;
    } finally {
      if (reader == null) {
        pinned.decrementAndGet();
      }
    }
  }

  /** Returns a reader from {@link #tryPin} to the pool. The caller must be inside the gate. */
  void release(Reader reader) {
    pinned.decrementAndGet();
    giveBack(reader);
  }

  /** An action that runs inside the gate and returns null if no reader was available. */
  interface Attempt<T> {
    @Nullable T run();
  }

  /**
   * Retries {@code attempt} until it returns a result. Leaves the gate between attempts, so that
   * waiting for a reader does not block closing.
   *
   * @throws KvException OVERLOADED if the configured wait elapses, CLOSED if the engine is closed
   */
  <T> T await(Attempt<T> attempt) {
    long begin = 0;
    for (boolean first = true; ; first = false) {
      int ticket = environment.enter();
      try {
        T result = attempt.run();
        if (result != null) {
          return result;
        }
      } finally {
        environment.leave(ticket);
      }
      if (first) {
        begin = clock.nanos();
      } else if (clock.nanos() - begin > waitNanos) {
        throw KvException.notApplied(
            ErrorCode.OVERLOADED,
            "timed out waiting for a free LMDB reader (open snapshots and cursors: %s of at most %s); close some of them or raise maxReaders above %s"
                .formatted(pinned.get(), maxPinned, maxReaders));
      }
      // Clear the interrupt flag, or parkNanos would return immediately and the loop would spin.
      boolean interrupted = Thread.interrupted();
      LockSupport.parkNanos(this, PAUSE_NANOS);
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  int created() {
    return created.get();
  }

  int pinned() {
    return pinned.get();
  }

  /** Frees all idle readers. The gate must be closed and drained. */
  void close() {
    for (int stripe = 0; stripe < idle.length(); stripe += STRIDE) {
      Reader reader = idle.getAndSet(stripe, null);
      if (reader != null) {
        reader.close();
      }
    }
    for (Reader reader = spare.poll(); reader != null; reader = spare.poll()) {
      reader.close();
    }
  }

  private @Nullable Reader stealIdle() {
    for (int stripe = 0; stripe < idle.length(); stripe += STRIDE) {
      if (idle.get(stripe) != null) {
        Reader reader = idle.getAndSet(stripe, null);
        if (reader != null) {
          return reader;
        }
      }
    }
    return null;
  }

  private @Nullable Reader create() {
    if (created.incrementAndGet() > maxReaders) {
      created.decrementAndGet();
      return null;
    }
    Reader reader = null;
    try {
      reader = new Reader(environment.env().txn(null, TxnFlags.MDB_RDONLY_TXN), readAhead);
      return reader;
    } finally {
      if (reader == null) {
        created.decrementAndGet();
      }
    }
  }

  private void discard(Reader reader) {
    created.decrementAndGet();
    reader.close();
  }

  private static int stripe() {
    return ((int) Thread.currentThread().threadId() & (STRIPES - 1)) * STRIDE;
  }
}
