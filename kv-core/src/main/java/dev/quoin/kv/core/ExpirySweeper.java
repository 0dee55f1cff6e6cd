package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.ExpirySweep;
import dev.quoin.kv.core.operation.ExpirySweep.Due;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.StaleRecords;
import dev.quoin.kv.core.operation.StoredEntry;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Table;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the expired entries and stale index records of an embedded store, one step at a time.
 * Only {@link #revisit} is thread-safe.
 */
final class ExpirySweeper {
  /** The maximum number of records per scan; large, because opening a scan is costly. */
  static final int RECORDS_PER_STEP = 8_192;

  /** The number of records to delete in one write, while the locks of their entries are held. */
  private static final int RECORDS_PER_WRITE = 32;

  private static final System.Logger LOG = System.getLogger(Expiries.class.getName());

  private final EmbeddedStore store;
  private final HybridLogicalClock time;
  private final StaleRecords stale = new StaleRecords();
  private final StaleRecords.Entries entries = this::stored;

  /** The earliest time of the records that were added since the last scan for due ones began. */
  private final AtomicLong earliestAdded = new AtomicLong(Long.MAX_VALUE);

  /** Where the next scan for due records starts, or null for the start of the index. */
  private @Nullable Bytes position;

  private boolean hasMoreDue;

  ExpirySweeper(EmbeddedStore store) {
    this.store = store;
    this.time = store.revisions.time();
  }

  /** Makes the next step find a new record that is due at {@code millis}. Allocates nothing. */
  void revisit(long millis) {
    long earliest = earliestAdded.get();
    while (millis < earliest && !earliestAdded.compareAndSet(earliest, millis)) {
      earliest = earliestAdded.get();
    }
  }

  /** Reports that an {@link ExpirySweep#PERIOD} has passed. */
  void tick() {
    stale.tick();
  }

  /**
   * Performs one step, and returns whether more work is waiting.
   *
   * @param added the number of added records that this step accounts for
   */
  boolean step(long added, Deadline deadline) {
    stale.added(added);
    removeDue(deadline);
    List<Bytes> records =
        stale.next(store.engine, store.expiries.index(), entries, nowMillis(), RECORDS_PER_STEP);
    inLockedBatches(records, deadline, this::removeIfStale);
    return hasMoreDue || stale.hasWork();
  }

  /** Makes the next steps remove every stale record, however few there are. */
  void beginFullPass() {
    stale.beginFullPass();
  }

  boolean isInFullPass() {
    return stale.isInFullPass();
  }

  /** Returns whether the last step left expired entries behind. */
  boolean hasMoreDue() {
    return hasMoreDue;
  }

  private long nowMillis() {
    return HybridLogicalClock.millis(time.now());
  }

  private void removeDue(Deadline deadline) {
    Bytes from = position;
    // After a failure, the next scan starts over.
    position = null;
    Bytes added = ExpiryIndex.bound(earliestAdded.getAndSet(Long.MAX_VALUE));
    Bytes to = ExpiryIndex.bound(nowMillis() + 1);
    KeyRange range = new KeyRange(from == null || from.compareTo(added) < 0 ? from : added, to);
    List<Bytes> due = new ArrayList<>();
    try (Cursor cursor =
        store.engine.scan(store.expiries.index(), ScanRange.forward(range).withoutValues())) {
      while (due.size() < RECORDS_PER_STEP && cursor.next()) {
        due.add(cursor.key());
      }
    }
    boolean isFull = due.size() == RECORDS_PER_STEP;
    hasMoreDue = isFull;
    inLockedBatches(due, deadline, this::removeExpired);
    position = isFull ? due.getLast() : to;
  }

  /** Passes a few records at a time to {@code write}, with their entries locked. */
  private void inLockedBatches(
      List<Bytes> records, Deadline deadline, BiConsumer<List<Due>, LockedView> write) {
    for (int from = 0; from < records.size(); from += RECORDS_PER_WRITE) {
      List<Bytes> some = records.subList(from, Math.min(records.size(), from + RECORDS_PER_WRITE));
      skippingDamage(some, intact -> inLockedBatch(intact, deadline, write));
    }
  }

  private void inLockedBatch(
      List<Bytes> records, Deadline deadline, BiConsumer<List<Due>, LockedView> write) {
    List<Due> due = new ArrayList<>(records.size());
    BitSet stripes = StripedLocks.none();
    for (Bytes record : records) {
      ExpiryIndex.Place place = Objects.requireNonNull(StaleRecords.target(record, entries));
      due.add(new Due(record, place));
      stripes.set(StripedLocks.stripe(place.keyspace(), place.key()));
    }
    Commit.runUnsynced(
        store,
        stripes,
        deadline,
        view -> {
          store.checkOpen();
          write.accept(due, view);
        });
  }

  /** Repeats work that meets damage for each record alone, and skips the records that still do. */
  private static void skippingDamage(List<Bytes> records, Consumer<List<Bytes>> work) {
    try {
      work.accept(records);
    } catch (KvException e) {
      if (e.code() != ErrorCode.DAMAGED) {
        throw e;
      } else if (records.size() == 1) {
        LOG.log(
            System.Logger.Level.WARNING, "cannot expire a damaged entry or lease; skipping it", e);
      } else {
        records.forEach(record -> skippingDamage(List.of(record), work));
      }
    }
  }

  private void removeIfStale(List<Due> records, LockedView view) {
    long now = nowMillis();
    for (Due each : records) {
      if (StaleRecords.isStale(each.record(), entries, now)) {
        view.remove(ExpiryIndex.KEYSPACE, each.record());
      }
    }
  }

  private @Nullable StoredEntry stored(int number, Bytes key) {
    if (number == ExpiryIndex.KEYSPACE) {
      Table index = store.expiries.index();
      return new KeyspaceReader(index.name(), number, store.engine, index).stored(key);
    }
    KeyspaceTable keyspace = store.directory.find(number);
    if (keyspace == null) {
      return null;
    }
    try {
      return keyspace.reader().stored(key);
    } catch (KvException e) {
      if (!keyspace.isDropped()) {
        throw e;
      }
      return null;
    }
  }

  private void removeExpired(List<Due> records, LockedView view) {
    view.stampWithoutRevision(view.instant());
    hasMoreDue |= ExpirySweep.remove(records, view, place -> removeIfExpired(place, view)).more();
  }

  /** Returns false for a damaged entry, so that the sweep skips it and verification finds it. */
  private boolean removeIfExpired(ExpiryIndex.Place place, LockedView view) {
    try {
      return store.directory.find(place.keyspace()) != null
          && view.removeIfExpired(place.keyspace(), place.key());
    } catch (KvException e) {
      if (e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot check whether a damaged entry has expired; skipping it",
          e);
      return false;
    }
  }
}
