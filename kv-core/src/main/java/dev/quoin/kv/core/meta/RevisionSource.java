package dev.quoin.kv.core.meta;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Allocates the revisions of an embedded store. Revisions are counted up to a ceiling that is made
 * durable in advance, and a reopened store continues at that ceiling, so a crash cannot cause a
 * revision to be reused. The hybrid time is saved with the ceiling, as a floor for the clock.
 *
 * <p>The ceiling is raised in the background when half of the reserved revisions are used, because
 * its sync also flushes all earlier writes, which can take seconds.
 */
public final class RevisionSource {
  public static final Bytes KEY = Bytes.utf8("revision");

  /** The number of revisions that one sync reserves. */
  public static final long RESERVED = 1 << 22;

  private final StorageEngine engine;
  private final Table meta;
  private final AtomicLong last;
  private final HybridLogicalClock time;
  private final BackgroundTask reservations;
  private final ReentrantLock reserveLock = new ReentrantLock();
  private volatile long ceiling;

  public RevisionSource(StorageEngine engine, Table meta, Platform platform) {
    this.engine = engine;
    this.meta = meta;
    this.reservations =
        new BackgroundTask(
            platform.scheduler(), Duration.ZERO, this::reserveAhead, RevisionSource::logFailure);
    Bytes record = engine.get(meta, KEY);
    long floor = 0;
    if (record != null) {
      ByteBuffer fields = MetaRecord.open(KEY, record);
      ceiling = fields.getLong();
      floor = fields.getLong();
    }
    this.last = new AtomicLong(ceiling);
    this.time = new HybridLogicalClock(platform.clock(), floor);
  }

  /** Returns a revision greater than all earlier ones. A failure to reserve is NOT_APPLIED. */
  public long next() {
    long revision = last.incrementAndGet();
    long remaining = ceiling - revision;
    if (remaining < 0) {
      reserve(revision);
    } else if (remaining == RESERVED / 2) {
      reservations.request();
    }
    return revision;
  }

  /** Returns a revision that is only reported to watches, and so needs no durable reservation. */
  public long nextUnstored() {
    return last.incrementAndGet();
  }

  /** Returns an upper bound on all stored revisions. */
  public long ceiling() {
    return ceiling;
  }

  public HybridLogicalClock time() {
    return time;
  }

  /** Returns a hybrid time greater than all earlier ones. */
  public long timestamp() {
    return time.next();
  }

  private void reserveAhead() {
    try {
      reserve(ceiling + 1);
    } catch (KvException e) {
      // Not repeated, because the store may be closed or its device may have failed.
      if (e.code() != ErrorCode.CLOSED) {
        logFailure(e);
      }
    }
  }

  private static void logFailure(Throwable failure) {
    System.getLogger(RevisionSource.class.getName())
        .log(
            System.Logger.Level.WARNING,
            "failed to reserve revisions in advance; a write will retry when they run out",
            failure);
  }

  /** Stops the background reservations. */
  public void close() {
    reservations.close();
  }

  private void reserve(long revision) {
    reserveLock.lock();
    try {
      if (revision <= ceiling) {
        return;
      }
      long higher = revision + RESERVED;
      save(engine, meta, higher, time.next());
      ceiling = higher;
    } catch (KvException e) {
      if (engine.isReadOnly()) {
        throw e;
      }
      throw KvException.notApplied(
          e.code(), "cannot reserve revisions for further writes: " + e.getMessage(), e);
    } finally {
      reserveLock.unlock();
    }
  }

  /** Durably saves a ceiling and a hybrid time. */
  public static void save(StorageEngine engine, Table meta, long ceiling, long time) {
    ByteBuffer fields = ByteBuffer.allocate(2 * Long.BYTES).putLong(ceiling).putLong(time);
    engine.put(meta, KEY, MetaRecord.seal(KEY, fields), StoreLayout.strongest(engine));
  }
}
