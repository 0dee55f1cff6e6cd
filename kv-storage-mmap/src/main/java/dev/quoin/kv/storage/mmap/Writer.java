package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.storage.mmap.index.Delta;
import dev.quoin.kv.storage.mmap.index.HashIndex;
import dev.quoin.kv.storage.mmap.index.IndexBudget;
import dev.quoin.kv.storage.mmap.index.Merger;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.LogSyncer;
import dev.quoin.kv.storage.mmap.segment.PagesAhead;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentLog;
import dev.quoin.kv.storage.mmap.segment.SegmentRoller;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import dev.quoin.kv.storage.mmap.segment.WriteLock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The engine's single write path.
 *
 * <p>Records are encoded and their keys looked up before the write lock is taken. Under the lock,
 * the writer assigns sequence numbers, computes the header checksums, appends the records, and
 * updates the hash index and then the delta. Log order therefore equals visibility order, and
 * recovery finds no holes. A SYNC write waits for the disk after releasing the lock.
 *
 * <p>The memory for the index update is allocated before the append, so an {@link OutOfMemoryError}
 * fails only that write. If the update is interrupted nevertheless, the log stops.
 */
final class Writer {
  private static final int SPINS = 2_048;
  private static final long SLEEP_NANOS = 20_000;

  private final WriteLock lock;
  private final SegmentLog log;
  private final SegmentSet segments;
  private final Delta delta;
  private final LogSyncer syncer;
  private final Merger merger;
  private final SegmentRoller roller;
  private final Compactor compactor;
  private final IndexBudget budget;
  private final DiskSpaceGuard spaceGuard;
  private final PagesAhead pages;
  private final Overwrites overwrites;
  private final IndexSaver saver;

  /** The batch being indexed. Batched records up to {@code batchesVisible} are fully indexed. */
  private volatile @Nullable BatchInFlight inFlight;

  private volatile long batchesVisible = Long.MAX_VALUE;

  private final AtomicLong indexedSequence;

  /**
   * The last write that a get may have seen. It is ahead of {@link #indexedSequence} only briefly.
   */
  private final AtomicLong exposedSequence = new AtomicLong();

  Writer(
      WriteLock lock,
      SegmentLog log,
      SegmentSet segments,
      Delta delta,
      LogSyncer syncer,
      Merger merger,
      SegmentRoller roller,
      Compactor compactor,
      IndexBudget budget,
      DiskSpaceGuard spaceGuard,
      PagesAhead pages,
      Overwrites overwrites,
      IndexSaver saver) {
    this.lock = lock;
    this.log = log;
    this.segments = segments;
    this.delta = delta;
    this.syncer = syncer;
    this.merger = merger;
    this.roller = roller;
    this.compactor = compactor;
    this.budget = budget;
    this.spaceGuard = spaceGuard;
    this.pages = pages;
    this.overwrites = overwrites;
    this.saver = saver;
    this.indexedSequence = new AtomicLong(log.lastSequence());
  }

  /**
   * Compacts in the calling thread if a write has to wait for that. Call it before entering the
   * {@code CloseGate}, inside which the caller would keep the compacted files on disk.
   */
  void admit(RecordBuffer records) {
    log.checkWritable();
    compactor.throttle(records.length());
    spaceGuard.admit(records);
  }

  /** Writes the records atomically, and returns once they have the requested durability. */
  void write(RecordBuffer records, Durability durability) {
    // Deletes need exact lookups, and so does the count of new keys near the memory limit.
    boolean exact = records.hasTombstones() || budget.isLow();
    if (exact) {
      overwrites.trySettle();
    } else {
      overwrites.throttle();
    }
    records.lookUp(!exact);
    merger.throttle();
    roller.throttle();
    long position = lockAndApply(records, exact);
    if (durability == Durability.SYNC) {
      syncer.syncTo(position);
    } else {
      syncer.syncLater();
    }
    merger.wake();
    overwrites.wake();
    compactor.scheduleIdleCheck();
    saver.wake();
  }

  private long lockAndApply(RecordBuffer records, boolean exact) {
    while (true) {
      spaceGuard.checkReserve(records);
      KvException refusal;
      lock.lock();
      try {
        log.checkWritable();
        if (exact) {
          overwrites.settle();
        }
        return apply(records);
      } catch (InternalError e) {
        throw log.interrupted(e);
      } catch (KvException e) {
        refusal = e;
      } finally {
        lock.unlock();
      }
      if (!spaceGuard.releaseReserve(records, refusal)) {
        throw refusal;
      }
    }
  }

  private long apply(RecordBuffer records) {
    int newKeys = 0;
    boolean onlyEssentialKeys = true;
    for (int i = 0; i < records.count(); i++) {
      records.table(i).checkNotDropped();
      if (records.lookUpAgain(i) == 0 && !records.isTombstone(i)) {
        newKeys++;
        onlyEssentialKeys &= records.isEssential(i);
      }
    }
    if (newKeys > 0 && !records.isEssential()) {
      budget.admit(newKeys, onlyEssentialKeys);
    }
    makeRoom(records);
    Segment segment = log.reserve(records.length());
    long sequence = log.takeSequences(records.count());
    for (int i = 0; i < records.count(); i++) {
      records.finish(i, sequence + i, segment.salt);
    }
    BatchInFlight batch = records.count() == 1 ? null : new BatchInFlight(sequence, records);
    pages.willWrite(segment, log.end(), log.end() + records.length());
    int at = log.append(records.finished());
    try {
      if (batch == null) {
        enter(records, 0, segment, at);
      } else {
        enterBatch(records, segment, at, batch);
      }
      delta.publish();
      indexedSequence.setRelease(log.lastSequence());
    } catch (RuntimeException | Error e) {
      exposedSequence.set(0);
      throw log.interrupted(e);
    }
    freeEmptiedPartitions(records);
    return log.appended();
  }

  /** Runs after the whole batch, whose puts rely on the room that was made for them. */
  private static void freeEmptiedPartitions(RecordBuffer records) {
    for (int i = 0; i < records.count(); i++) {
      if (records.isTombstone(i)) {
        records.table(i).index.freeIfEmpty(records.hash(i));
      }
    }
  }

  private void makeRoom(RecordBuffer records) {
    for (int i = 0; i < records.count(); i++) {
      if (records.previous(i) == 0) {
        records.table(i).index.announce(records.hash(i));
      } else if (records.isTombstone(i)) {
        records.table(i).index.shrink(records.hash(i));
      }
    }
    for (int i = 0; i < records.count(); i++) {
      if (records.previous(i) == 0) {
        records.table(i).index.makeRoom(records.hash(i));
      }
    }
    delta.makeRoom(records.count());
    if (records.presumes()) {
      overwrites.makeRoom(records.count());
    }
  }

  private void enter(RecordBuffer records, int i, Segment segment, int at) {
    long address = segment.address(at + records.start(i));
    long previous = records.previous(i);
    HashIndex index = records.table(i).index;
    account(records, i, segment, address);
    exposedSequence.setRelease(log.lastSequence());
    if (!records.isTombstone(i)) {
      index.put(records.hash(i), address, previous);
    } else if (previous != 0) {
      index.remove(records.hash(i), previous);
    }
    delta.append(address, records.table(i).id, records.hash(i), records.isTombstone(i));
  }

  private void enterBatch(RecordBuffer records, Segment segment, int at, BatchInFlight batch) {
    batchesVisible = batch.firstSequence - 1;
    inFlight = batch;
    for (int i = 0; i < records.count(); i++) {
      long address = segment.address(at + records.start(i));
      long now = records.lookUpAgain(i);
      account(records, i, segment, address);
      records.table(i).index.put(records.hash(i), address, now);
      delta.append(address, records.table(i).id, records.hash(i), records.isTombstone(i));
    }
    exposedSequence.setRelease(log.lastSequence());
    batchesVisible = Long.MAX_VALUE;
    for (int i = 0; i < records.count(); i++) {
      long address = segment.address(at + records.start(i));
      if (records.isTombstone(i) && records.table(i).index.pointsTo(records.hash(i), address)) {
        records.table(i).index.remove(records.hash(i), address);
      }
    }
    inFlight = null;
  }

  private void account(RecordBuffer records, int i, Segment segment, long address) {
    long previous = records.previous(i);
    if (records.isPresumed(i)) {
      overwrites.add(records.table(i), records.hash(i), previous, address);
    } else if (previous != 0) {
      Segment old = segments.at(previous);
      int offset = Address.offset(previous);
      if (old != null && !old.isTombstone(offset)) {
        old.addLive(-RecordFormat.size(old.shapeAt(offset)));
      }
    }
    if (records.isTombstone(i)) {
      records.table(i).lastDeletion = log.lastSequence();
      segment.addTombstone(records.size(i));
    } else {
      segment.addLive(records.size(i));
    }
  }

  /**
   * Decides what a reader that found a batched record should read: returns -1 for that record, 0 if
   * the key is absent, or else the address of the record to read instead, which may have another
   * key; see {@link Overwrites}.
   */
  long visibleAddress(long sequence) {
    if (sequence <= batchesVisible) {
      return -1;
    }
    BatchInFlight batch = inFlight;
    return batch != null && batch.covers(sequence) ? batch.previousAddress(sequence) : -1;
  }

  /**
   * Returns the sequence number of the last write that is fully in the hash index and the delta.
   */
  long indexedSequence() {
    return indexedSequence.get();
  }

  /**
   * Waits until the delta has every write that a get may have seen, so that a cursor or snapshot
   * does not go back before it. The writer has only index updates in memory left by then. Taking
   * the write lock instead could wait for the disk.
   */
  void awaitExposed() {
    long exposed = exposedSequence.get();
    for (int tries = 0;
        indexedSequence.get() < exposed && exposedSequence.get() == exposed;
        tries++) {
      if (tries < SPINS) {
        Thread.onSpinWait();
      } else {
        LockSupport.parkNanos(this, SLEEP_NANOS);
      }
    }
  }

  /** Waits until the write in progress, if any, is visible, and throws if it never will be. */
  void awaitWrite() {
    lock.lock();
    lock.unlock();
    log.checkWritable();
  }

  /**
   * The batch whose records are currently being added to the hash indexes. It makes the batch
   * atomic for readers without blocking them: a reader that finds one of the batch's records reads
   * the key's previous record instead. For the same reason, the batch's tombstones stay in the
   * index until the batch is published.
   */
  private static final class BatchInFlight {
    private final long firstSequence;
    private final long[] previous;

    BatchInFlight(long firstSequence, RecordBuffer records) {
      this.firstSequence = firstSequence;
      this.previous = new long[records.count()];
      for (int i = 0; i < previous.length; i++) {
        previous[i] = records.previous(i);
      }
    }

    boolean covers(long sequence) {
      return sequence >= firstSequence && sequence < firstSequence + previous.length;
    }

    /** Returns the address that the record's key had before the batch, or 0 if it was absent. */
    long previousAddress(long sequence) {
      return previous[(int) (sequence - firstSequence)];
    }
  }
}
