package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.ExpirySweep;
import dev.quoin.kv.core.operation.ExpirySweep.Due;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.LeaseIndex;
import dev.quoin.kv.core.operation.StoredEntry;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Provides the time by which an embedded store's entries expire, and deletes expired entries in the
 * background, in small steps. Does nothing until an entry has an expiry. Thread-safe.
 */
final class Expiries {
  private static final System.Logger LOG = System.getLogger(Expiries.class.getName());

  private static final Duration STEP_PAUSE = Duration.ofMillis(10);

  /** How long a sweep waits for key locks before it gives up until the next period. */
  private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(1);

  /** The number of entries to delete between two pauses. */
  private static final int ENTRIES_PER_STEP = 1_024;

  /** The number of entries to delete in one write, while their locks are held. */
  private static final int ENTRIES_PER_WRITE = 32;

  /** The number of index records to read in one scan; large, because opening a scan is costly. */
  private static final int RECORDS_PER_SCAN = 8 * ENTRIES_PER_STEP;

  private final StorageEngine engine;
  private final Platform platform;
  private final KeyspaceDirectory directory;
  private final StripedLocks locks;
  private final WriteFeed feed;
  private final HybridLogicalClock time;
  private final ReentrantLock creationLock = new ReentrantLock();
  private volatile @Nullable Table index;
  private volatile boolean closed;
  private volatile boolean hasLeases;

  /** Where the next index scan starts, in milliseconds since 1970. Sweeping thread only. */
  private long from;

  /** The value of {@link #from} once {@link #due} is drained. */
  private long nextFrom;

  /** The due records that are not yet processed, in order. Sweeping thread only. */
  private final Deque<Due> due = new ArrayDeque<>();

  Expiries(
      StorageEngine engine,
      Platform platform,
      KeyspaceDirectory directory,
      StripedLocks locks,
      WriteFeed feed,
      HybridLogicalClock time) {
    this.engine = engine;
    this.platform = platform;
    this.directory = directory;
    this.locks = locks;
    this.feed = feed;
    this.time = time;
    if (engine.tableNames().contains(StoreLayout.table(ExpiryIndex.KEYSPACE))) {
      index = engine.isReadOnly() ? engine.table(StoreLayout.table(ExpiryIndex.KEYSPACE)) : index();
    }
  }

  /** Returns the hybrid time that decides which entries have expired. */
  long now() {
    return index == null ? KeyspaceReader.NOTHING_EXPIRES : time.now();
  }

  /** Returns the {@link ExpiryIndex} table. The first call creates it and starts the sweeps. */
  Table index() {
    Table known = index;
    if (known != null) {
      return known;
    }
    creationLock.lock();
    try {
      known = index;
      if (known == null) {
        StoreLayout.EMBEDDED.requireExpirySupport(engine);
        known = engine.table(StoreLayout.table(ExpiryIndex.KEYSPACE));
        index = known;
        scheduleSweep(ExpirySweep.PERIOD);
      }
      return known;
    } finally {
      creationLock.unlock();
    }
  }

  /** Protects leases from forward jumps of the wall clock from now on. */
  void protectLeases() {
    if (!hasLeases) {
      hasLeases = true;
      time.holdBackJumps();
    }
  }

  /** After a forward jump of the wall clock, extends the leases and advances the store's time. */
  private void followJump() {
    long to = hasLeases ? time.holdBackJumps() : 0;
    if (to == 0) {
      return;
    }
    locks.lock(locks.all(), new Deadline(platform.clock(), LOCK_TIMEOUT));
    try (WriteBatch batch = engine.newBatch()) {
      long from = time.now();
      ValueHeader stamp = new ValueHeader(0, 0, Math.max(from, to), ValueHeader.NEVER);
      IndexView view = new IndexView(engine, this::index, batch, () -> stamp);
      LeaseIndex.extend(from, stamp.timestamp(), Integer.MAX_VALUE, view);
      if (batch.count() > 0) {
        engine.write(batch, Durability.BUFFERED);
      }
      time.observe(to);
      time.holdBackJumps();
    } finally {
      locks.unlock(locks.all());
    }
  }

  private void scheduleSweep(Duration delay) {
    var unused = platform.scheduler().schedule(this::sweep, delay);
  }

  private void sweep() {
    if (closed) {
      return;
    }
    Duration delay = ExpirySweep.PERIOD;
    try {
      delay = sweepStep(index()) ? STEP_PAUSE : ExpirySweep.PERIOD;
      followJump();
    } catch (RuntimeException e) {
      if (!closed) {
        LOG.log(System.Logger.Level.WARNING, "failed to delete expired entries; will retry", e);
      }
    }
    scheduleSweep(delay);
  }

  /** Deletes the next expired entries. Returns whether any index records were due. */
  private boolean sweepStep(Table table) {
    if (due.isEmpty()) {
      find(table);
    }
    boolean found = !due.isEmpty();
    try (WriteBatch batch = engine.newBatch()) {
      for (int removed = 0;
          removed < ENTRIES_PER_STEP && !due.isEmpty() && !closed;
          removed += ENTRIES_PER_WRITE) {
        List<Due> next = new ArrayList<>(ENTRIES_PER_WRITE);
        while (next.size() < ENTRIES_PER_WRITE && !due.isEmpty()) {
          next.add(due.remove());
        }
        remove(next, table, batch);
      }
    } catch (RuntimeException e) {
      // The next scan finds these records again.
      due.clear();
      throw e;
    }
    from = due.isEmpty() ? nextFrom : from;
    return found;
  }

  private void find(Table table) {
    long now = HybridLogicalClock.millis(time.now());
    from = now < from ? 0 : from;
    nextFrom = Math.max(0, now - ExpirySweep.LOOKBACK_MILLIS);
    try (Cursor cursor = engine.scan(table, ScanRange.forward(ExpiryIndex.due(from, now)))) {
      while (due.size() < RECORDS_PER_SCAN && cursor.next()) {
        Bytes record = cursor.key();
        Bytes value = StoredEntry.decode(table.name(), record, cursor.value()).value();
        due.add(new Due(record, ExpiryIndex.place(record, value)));
      }
    }
    if (due.size() == RECORDS_PER_SCAN) {
      nextFrom = ExpiryIndex.notBefore(due.getLast().record());
    }
  }

  private void remove(List<Due> next, Table table, WriteBatch batch) {
    BitSet stripes = new BitSet();
    for (Due each : next) {
      stripes.set(StripedLocks.stripe(each.place().keyspace(), each.place().key()));
    }
    locks.lock(stripes, new Deadline(platform.clock(), LOCK_TIMEOUT));
    WriteFeed.Write feedWrite = feed.begin();
    boolean written = false;
    try {
      batch.clear();
      ValueHeader stamp = new ValueHeader(0, 0, time.now(), ValueHeader.NEVER);
      ExpirySweep.remove(
          next,
          new IndexView(engine, () -> table, batch, () -> stamp),
          place -> removeIfExpired(place, batch, feedWrite));
      engine.write(batch, Durability.BUFFERED);
      written = true;
    } finally {
      if (feedWrite != null) {
        feedWrite.end(written);
      }
      locks.unlock(stripes);
    }
  }

  private boolean removeIfExpired(
      ExpiryIndex.Place place, WriteBatch batch, WriteFeed.@Nullable Write feedWrite) {
    KeyspaceTable keyspace = directory.find(place.keyspace());
    if (keyspace == null || !hasExpired(keyspace, place.key())) {
      return false;
    }
    if (feedWrite != null) {
      feedWrite.expire(keyspace, place.key());
    }
    batch.delete(keyspace.table(), place.key());
    return true;
  }

  /** Returns false for a damaged entry, so that the sweep skips it and verification finds it. */
  private boolean hasExpired(KeyspaceTable keyspace, Bytes key) {
    try {
      return keyspace.reader().hasExpired(key, time.now());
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

  /** Stops the sweeps. A write in progress still completes. */
  void close() {
    closed = true;
  }
}
