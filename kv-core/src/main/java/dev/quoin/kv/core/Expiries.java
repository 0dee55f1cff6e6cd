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
 * The entries of an embedded store that expire: by which time they are judged, and how their space
 * comes back, in the background, a few at a time. A store without any pays nothing. Thread-safe.
 */
final class Expiries {
  private static final System.Logger LOG = System.getLogger(Expiries.class.getName());

  private static final Duration PAUSE = Duration.ofMillis(10);

  /** How long others may write the same keys before they are left for later. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Entries between two pauses. */
  private static final int STEP = 1_024;

  /** Entries that are removed by one write, whose locks are held meanwhile. */
  private static final int TOGETHER = 32;

  /** Records that are looked for at once: engines prepare each scan. */
  private static final int FOUND = 8 * STEP;

  private final StorageEngine engine;
  private final Platform platform;
  private final KeyspaceDirectory directory;
  private final StripedLocks locks;
  private final WriteFeed feed;
  private final HybridLogicalClock time;
  private final ReentrantLock making = new ReentrantLock();
  private volatile @Nullable Table index;
  private volatile boolean closed;
  private volatile boolean hasLeases;

  /** Where the search begins, in milliseconds since 1970; for the thread that removes. */
  private long from;

  /** Where it goes on once what was found is removed. */
  private long nextFrom;

  /** What was found and is not removed yet, in order; for the thread that removes. */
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
      index();
    }
  }

  /** Returns the hybrid time by which entries have expired. */
  long now() {
    return index == null ? KeyspaceReader.NOTHING_EXPIRES : time.now();
  }

  /** Returns the table of {@link ExpiryIndex}, which is made if there is none. */
  Table index() {
    Table known = index;
    if (known != null) {
      return known;
    }
    making.lock();
    try {
      known = index;
      if (known == null) {
        StoreLayout.EMBEDDED.keepForExpiry(engine);
        known = engine.table(StoreLayout.table(ExpiryIndex.KEYSPACE));
        index = known;
        later(ExpirySweep.PERIOD);
      }
      return known;
    } finally {
      making.unlock();
    }
  }

  /** Protects leases from forward jumps of the wall clock from now on. */
  void protectLeases() {
    if (!hasLeases) {
      hasLeases = true;
      time.holdBackJumps();
    }
  }

  /** Lets the store's time follow a jump of the wall clock, once the leases are extended. */
  private void followJump() {
    long to = hasLeases ? time.holdBackJumps() : 0;
    if (to == 0) {
      return;
    }
    locks.lock(locks.all(), new Deadline(platform.clock(), TIMEOUT));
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

  private void later(Duration delay) {
    var unused = platform.scheduler().schedule(this::remove, delay);
  }

  private void remove() {
    if (closed) {
      return;
    }
    Duration delay = ExpirySweep.PERIOD;
    try {
      delay = removeSome(index()) ? PAUSE : ExpirySweep.PERIOD;
      followJump();
    } catch (RuntimeException e) {
      if (!closed) {
        LOG.log(System.Logger.Level.WARNING, "the space of expired entries comes back later", e);
      }
    }
    later(delay);
  }

  /** Removes the next entries that have expired; returns whether there were any. */
  private boolean removeSome(Table table) {
    if (due.isEmpty()) {
      find(table);
    }
    boolean found = !due.isEmpty();
    try (WriteBatch batch = engine.newBatch()) {
      for (int removed = 0; removed < STEP && !due.isEmpty() && !closed; removed += TOGETHER) {
        List<Due> next = new ArrayList<>(TOGETHER);
        while (next.size() < TOGETHER && !due.isEmpty()) {
          next.add(due.remove());
        }
        remove(next, table, batch);
      }
    } catch (RuntimeException e) {
      // They are found again.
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
      while (due.size() < FOUND && cursor.next()) {
        Bytes record = cursor.key();
        due.add(new Due(record, place(table, record, cursor.value())));
      }
    }
    if (due.size() == FOUND) {
      nextFrom = ExpiryIndex.notBefore(due.getLast().record());
    }
  }

  private static ExpiryIndex.Place place(Table table, Bytes record, Bytes stored) {
    ValueHeader header = ValueHeader.decode(table.name(), record, stored);
    return ExpiryIndex.place(record, StoredEntry.of(header, stored).value());
  }

  private void remove(List<Due> next, Table table, WriteBatch batch) {
    BitSet stripes = new BitSet();
    for (Due each : next) {
      stripes.set(StripedLocks.stripe(each.place().keyspace(), each.place().key()));
    }
    locks.lock(stripes, new Deadline(platform.clock(), TIMEOUT));
    WriteFeed.Write told = feed.begin();
    boolean written = false;
    try {
      batch.clear();
      ValueHeader stamp = new ValueHeader(0, 0, time.now(), ValueHeader.NEVER);
      ExpirySweep.remove(
          next,
          new IndexView(engine, () -> table, batch, () -> stamp),
          place -> removeIfExpired(place, batch, told));
      engine.write(batch, Durability.BUFFERED);
      written = true;
    } finally {
      if (told != null) {
        told.end(written);
      }
      locks.unlock(stripes);
    }
  }

  private boolean removeIfExpired(
      ExpiryIndex.Place place, WriteBatch batch, WriteFeed.@Nullable Write told) {
    KeyspaceTable keyspace = directory.find(place.keyspace());
    if (keyspace == null || !hasExpired(keyspace, place.key())) {
      return false;
    }
    if (told != null) {
      told.expire(keyspace, place.key());
    }
    batch.delete(keyspace.table(), place.key());
    return true;
  }

  /** A damaged entry stays for whoever looks for damage, and keeps no other one from going. */
  private boolean hasExpired(KeyspaceTable keyspace, Bytes key) {
    try {
      return keyspace.reader().hasExpired(key, time.now());
    } catch (KvException e) {
      if (e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
      LOG.log(System.Logger.Level.WARNING, "an entry that may have expired cannot be read", e);
      return false;
    }
  }

  /** Removes nothing more, but for an entry that is being removed. */
  void close() {
    closed = true;
  }
}
