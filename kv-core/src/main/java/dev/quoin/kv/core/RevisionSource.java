package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Where the revisions of an embedded store come from: a counter below a ceiling that is durable
 * before it is used, so that no crash lets a revision be given twice. After a reopening the counter
 * goes on at the ceiling. With the ceiling the time is kept, as the floor of the store's clock.
 *
 * <p>The ceiling is raised in the background once half of the way to it is gone: its sync takes
 * everything with it that was written before, which may be seconds' worth.
 */
final class RevisionSource {
  static final Bytes KEY = Bytes.utf8("revision");

  /** How far ahead a ceiling is reserved: one sync for so many writes. */
  static final long RESERVED = 1 << 22;

  private final StorageEngine engine;
  private final Table meta;
  private final AtomicLong last;
  private final HybridLogicalClock time;
  private final Scheduler scheduler;
  private final ReentrantLock reserving = new ReentrantLock();
  private volatile long ceiling;

  RevisionSource(StorageEngine engine, Table meta, Platform platform) {
    this.engine = engine;
    this.meta = meta;
    this.scheduler = platform.scheduler();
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

  /**
   * Returns a revision greater than all before.
   *
   * @throws KvException NOT_APPLIED if no further ones can be reserved
   */
  long next() {
    long revision = last.incrementAndGet();
    long left = ceiling - revision;
    if (left < 0) {
      reserve(revision);
    } else if (left == RESERVED / 2) {
      scheduler.execute(this::reserveAhead);
    }
    return revision;
  }

  /** Returns the header of the next write, which never expires. */
  ValueHeader stamp() {
    return new ValueHeader(next(), 0, timestamp(), ValueHeader.NEVER);
  }

  /** Returns one for what is told and not stored, so that it needs no room on the disk. */
  long nextUnstored() {
    return last.incrementAndGet();
  }

  /** Returns a revision that none was greater than. */
  long ceiling() {
    return ceiling;
  }

  /** Returns the clock of the store. */
  HybridLogicalClock time() {
    return time;
  }

  /** Returns a hybrid time greater than all before. */
  long timestamp() {
    return time.next();
  }

  private void reserveAhead() {
    try {
      reserve(ceiling + 1);
    } catch (KvException e) {
      System.getLogger(RevisionSource.class.getName())
          .log(System.Logger.Level.DEBUG, "the writer who needs it will try again", e);
    }
  }

  private void reserve(long revision) {
    reserving.lock();
    try {
      if (revision <= ceiling) {
        return;
      }
      long higher = revision + RESERVED;
      save(engine, meta, higher, time.next());
      ceiling = higher;
    } catch (KvException e) {
      throw KvException.notApplied(
          e.code(), "cannot reserve revisions for further writes: " + e.getMessage(), e);
    } finally {
      reserving.unlock();
    }
  }

  /** Writes down a ceiling and a hybrid time, durably. */
  static void save(StorageEngine engine, Table meta, long ceiling, long time) {
    ByteBuffer fields = ByteBuffer.allocate(2 * Long.BYTES).putLong(ceiling).putLong(time);
    engine.put(meta, KEY, MetaRecord.seal(KEY, fields), Durability.SYNC);
  }
}
