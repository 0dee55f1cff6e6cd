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
import org.jspecify.annotations.Nullable;

/**
 * The engine's single write path.
 *
 * <p>Records are encoded and their keys looked up before the write lock is taken. Under the lock,
 * the writer assigns sequence numbers, computes the header checksums, appends the records, and
 * updates the hash index and then the delta. Log order therefore equals visibility order, and
 * recovery finds no holes. A SYNC write waits for the disk after releasing the lock.
 */
final class Writer {
  private final WriteLock lock;
  private final SegmentLog log;
  private final SegmentSet segments;
  private final Delta delta;
  private final LogSyncer syncer;
  private final Merger merger;
  private final SegmentRoller roller;
  private final Compactor compactor;
  private final IndexBudget budget;
  private final SpaceGuard spaceGuard;
  private final PagesAhead pages;
  private final Overwrites overwrites;

  /** The batch being indexed. Batched records up to {@code batchesVisible} are fully indexed. */
  private volatile @Nullable BatchInFlight inFlight;

  private volatile long batchesVisible = Long.MAX_VALUE;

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
      SpaceGuard spaceGuard,
      PagesAhead pages,
      Overwrites overwrites) {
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
    compactor.throttle(records.length());
    long position = lockAndApply(records, exact);
    if (durability == Durability.SYNC) {
      syncer.syncTo(position);
    }
    merger.wake();
    overwrites.wake();
  }

  private long lockAndApply(RecordBuffer records, boolean exact) {
    while (true) {
      spaceGuard.check(records);
      KvException refusal;
      lock.lock();
      try {
        log.checkWritable();
        if (exact) {
          overwrites.settle();
        }
        return apply(records);
      } catch (InternalError e) {
        throw log.indexFailed(e);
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
    for (int i = 0; i < records.count(); i++) {
      records.table(i).checkNotDropped();
      if (records.lookUpAgain(i) == 0 && !records.isTombstone(i)) {
        newKeys++;
      }
    }
    budget.admit(newKeys);
    Segment segment = log.reserve(records.length());
    long sequence = log.takeSequences(records.count());
    for (int i = 0; i < records.count(); i++) {
      records.finish(i, sequence + i, segment.salt);
    }
    int at = log.append(records.finished());
    if (records.count() == 1) {
      enter(records, 0, segment, at);
    } else {
      enterBatch(records, segment, at, sequence);
    }
    delta.publish();
    pages.wrote(segment, at, log.end());
    return log.appended();
  }

  private void enter(RecordBuffer records, int i, Segment segment, int at) {
    long address = segment.address(at + records.start(i));
    long previous = records.previous(i);
    HashIndex index = records.table(i).index;
    account(records, i, segment, address);
    if (!records.isTombstone(i)) {
      index.put(records.hash(i), address, previous);
    } else if (previous != 0) {
      index.remove(records.hash(i), previous);
    }
    delta.append(address);
  }

  private void enterBatch(RecordBuffer records, Segment segment, int at, long sequence) {
    int count = records.count();
    long[] addresses = new long[count];
    long[] previous = new long[count];
    for (int i = 0; i < count; i++) {
      addresses[i] = segment.address(at + records.start(i));
      previous[i] = records.previous(i);
    }
    batchesVisible = sequence - 1;
    inFlight = new BatchInFlight(sequence, previous);
    for (int i = 0; i < count; i++) {
      long now = records.lookUpAgain(i);
      account(records, i, segment, addresses[i]);
      records.table(i).index.put(records.hash(i), addresses[i], now);
      delta.append(addresses[i]);
    }
    batchesVisible = Long.MAX_VALUE;
    for (int i = 0; i < count; i++) {
      if (records.isTombstone(i)
          && records.table(i).index.pointsTo(records.hash(i), addresses[i])) {
        records.table(i).index.remove(records.hash(i), addresses[i]);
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

  /** Waits until the write in progress, if any, is visible. */
  void awaitWrite() {
    lock.lock();
    lock.unlock();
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

    /** {@code previous} holds each key's address before the batch, or 0 if the key was absent. */
    BatchInFlight(long firstSequence, long[] previous) {
      this.firstSequence = firstSequence;
      this.previous = previous;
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
