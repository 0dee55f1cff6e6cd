package dev.quoin.kv.core;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Saves an embedded store's time before a call reports an expiry. The reopened store continues from
 * that time, so the entry stays expired even if the wall clock was set back. Thread-safe.
 *
 * <p>One record covers all earlier expiries, so there is at most one write per millisecond. A read
 * must neither wait for the device nor fail on a full disk, so {@link #flush} syncs the record and
 * repeats a failed write.
 */
final class TimeFloor {
  /** The key of the record in the table {@code meta}. Earlier releases ignore it. */
  static final Bytes KEY = Bytes.utf8("time");

  private final StorageEngine engine;
  private final Table meta;
  private final HybridLogicalClock time;
  private final Durability durability;
  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicLong notedMillis = new AtomicLong();
  private final AtomicBoolean needsSync = new AtomicBoolean();
  private volatile long coveredMillis;
  private volatile boolean hasFailed;

  /** Creates the floor of a clock that is still at the time that it has loaded. */
  TimeFloor(StorageEngine engine, Table meta, HybridLogicalClock time, Durability durability) {
    this.engine = engine;
    this.meta = meta;
    this.time = time;
    this.durability = durability;
    this.coveredMillis =
        engine.isReadOnly() ? Long.MAX_VALUE : HybridLogicalClock.millis(time.last());
  }

  /** Returns the saved hybrid time, or 0. */
  static long load(StorageEngine engine, Table meta) {
    Bytes record = engine.get(meta, KEY);
    return record == null ? 0 : MetaRecord.open(KEY, record).getLong();
  }

  /** Saves the time, unless the saved one covers an expiry that the clock has passed. */
  void cover(long endMillis) {
    // A failing write can take seconds, so only flush repeats it.
    if (endMillis > coveredMillis && !hasFailed) {
      saveUnlessCovered(endMillis);
    }
  }

  private void saveUnlessCovered(long endMillis) {
    lock.lock();
    try {
      if (endMillis > coveredMillis) {
        save();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Notes an expiry for {@link #coverNoted}, while the caller is in the middle of a read. */
  void note(long endMillis) {
    if (endMillis > coveredMillis) {
      // A snapshot's time comes from the client's token, and so may be in the future.
      notedMillis.accumulateAndGet(
          Math.min(endMillis, HybridLogicalClock.millis(time.last())), Math::max);
    }
  }

  void coverNoted() {
    cover(notedMillis.get());
  }

  /** Makes the record as durable as the store's writes. Call it periodically. */
  void flush() {
    if (hasFailed) {
      saveUnlessCovered(Long.MAX_VALUE);
    }
    if (needsSync.getAndSet(false)) {
      engine.sync();
    }
  }

  @GuardedBy("lock")
  private void save() {
    long now = time.last();
    Bytes record = MetaRecord.seal(KEY, ByteBuffer.allocate(Long.BYTES).putLong(now));
    boolean syncs = durability == Durability.SYNC;
    try {
      engine.put(meta, KEY, record, syncs ? Durability.BUFFERED : durability);
      needsSync.set(syncs);
      hasFailed = false;
    } catch (KvException e) {
      System.getLogger(TimeFloor.class.getName())
          .log(
              hasFailed ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
              "failed to save the store's time; will retry",
              e);
      hasFailed = true;
    }
    coveredMillis = HybridLogicalClock.millis(now);
  }
}
