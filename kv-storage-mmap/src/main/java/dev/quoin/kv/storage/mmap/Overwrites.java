package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.CloseGate;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.storage.mmap.index.HashIndex;
import dev.quoin.kv.storage.mmap.index.MmapTable;
import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.ColdReads;
import dev.quoin.kv.storage.mmap.segment.KeyHash;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentLog;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import dev.quoin.kv.storage.mmap.segment.WriteLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The records that puts have displaced from the hash index without reading them.
 *
 * <p>An index entry has only 27 bits of its key's hash, and reading the old record to compare the
 * keys would cost a put a cache miss or a disk read. So a put that finds exactly one entry with its
 * bits takes that entry over, and adds the displaced record here. A background task later
 * <em>settles</em> the list: a record with the same key is garbage, and any other goes back into
 * the index.
 *
 * <p>Until then, a key may be missing from the index. These rules keep that invisible:
 *
 * <ul>
 *   <li>Entries are removed or moved only while the list is empty. An entry with the same bits
 *       therefore stands in for every missing key, and a reader that sees one searches the list.
 *   <li>An entry with the same bits as another is added only while the list is empty, or by
 *       settling it. A record that is found in the index is therefore the newest of its key.
 * </ul>
 *
 * <p>Thread-safe. The list is guarded by the write lock.
 */
final class Overwrites {

  /** The number of records that is worth waking a background thread for. */
  private static final int BATCH = 512;

  /** With this many records, the background task is too slow and writers settle the list. */
  private static final int MAX_BACKLOG = 8 * BATCH;

  /** The records that a thread loads at once if they may have to be read from the disk. */
  private static final int COLD_SHARE = 8;

  /**
   * The threads that then help the background task, because a disk serves several reads at once.
   */
  private static final int HELPERS = 3;

  /** The entries that an empty list keeps. No budget counts them, and each shard has a list. */
  private static final int MAX_IDLE = 2 * BATCH;

  /** The list grows by this many entries at once, so that most puts allocate none. */
  private static final int GROWTH_STEP = 64;

  /** An entry of the list. Entries are reused, so that adding one cannot run out of memory. */
  private static final class Displaced {
    @Nullable MmapTable table;
    long hash;
    long address;
    long successor;

    /** A hint, which is set without the lock. */
    boolean isFetched;

    MmapTable table() {
      return Objects.requireNonNull(table);
    }
  }

  private final WriteLock lock;
  private final SegmentSet segments;
  private final ColdReads cold;
  private final Scheduler scheduler;
  private final SegmentLog log;
  private final CloseGate gate;
  private final long seed;
  private final BackgroundTask background;

  /** The first {@link #size} entries are in use, oldest first. */
  private final ArrayList<Displaced> list = new ArrayList<>();

  private int size;

  /** The entries that threads have begun to load. */
  private int claimed;

  /** The threads that are catching up with the list. Writers help them instead of extending it. */
  private final AtomicInteger hurrying = new AtomicInteger();

  /** Counts records before they are displaced. Equals {@link #settled} if the list is empty. */
  private final AtomicLong added = new AtomicLong();

  private volatile long settled;

  /** Keeps the compiler from removing the reads of {@link #load}. */
  @SuppressWarnings("unused")
  private long loaded;

  Overwrites(
      WriteLock lock,
      SegmentSet segments,
      ColdReads cold,
      SegmentLog log,
      CloseGate gate,
      long seed,
      Scheduler scheduler,
      StorageListener listener) {
    this.lock = lock;
    this.segments = segments;
    this.cold = cold;
    this.scheduler = scheduler;
    this.log = log;
    this.gate = gate;
    this.seed = seed;
    this.background =
        new BackgroundTask(
            scheduler, Duration.ZERO, this::settleInBackground, listener::backgroundFailed);
  }

  /** Allocates the entries for {@code count} calls of {@link #add}. Requires the write lock. */
  void makeRoom(int count) {
    while (list.size() < size + count || list.size() % GROWTH_STEP != 0) {
      list.add(new Displaced());
    }
  }

  /** Adds a record whose index entry is about to be taken over. Requires the write lock. */
  void add(MmapTable table, long hash, long address, long successor) {
    Displaced entry = list.get(size++);
    entry.table = table;
    entry.hash = hash;
    entry.address = address;
    entry.successor = successor;
    entry.isFetched = false;
    added.setRelease(added.getPlain() + 1);
  }

  /** Starts the background task if it has enough work. Call it after releasing the write lock. */
  void wake() {
    if (added.get() - settled >= BATCH) {
      background.request();
    }
  }

  private void settleInBackground() {
    if (added.get() - settled >= BATCH) {
      for (int i = 0; i < HELPERS && cold.isChecking() && cold.isTooLarge(); i++) {
        scheduler.execute(this::trySettle);
      }
      trySettle();
    }
  }

  /** Like {@link HashIndex#findChecked}, but also finds a displaced record. */
  long find(MmapTable table, long hash, byte[] key, int from, int length) {
    long before = settled;
    long address = table.index.findChecked(hash, key, from, length);
    if (address != 0
        || added.get() == before
        || (table.index.soleCandidate(hash) == 0 && settled == before)) {
      return address;
    }
    lock.lock();
    try {
      address = table.index.findChecked(hash, key, from, length);
      for (int i = size - 1; i >= 0 && address == 0; i--) {
        Displaced each = list.get(i);
        if (each.table == table
            && KeyHash.isSameEntry(each.hash, hash)
            && table.index.hasKey(each.address, hash, key, from, length)) {
          address = each.address;
        }
      }
      return address;
    } finally {
      lock.unlock();
    }
  }

  /** Settles the list in the calling writer's thread if other threads cannot keep up. */
  void throttle() {
    if (added.get() - settled >= MAX_BACKLOG || hurrying.get() > 0) {
      trySettle();
    }
  }

  /**
   * Settles the list, unless the engine is closing. The caller must not hold the write lock. A read
   * error stops the log, and is reported by the next write.
   */
  void trySettle() {
    if (added.get() == settled) {
      return;
    }
    int ticket;
    try {
      ticket = gate.enter();
    } catch (KvException closed) {
      return; // closing settles the list
    }
    try {
      load();
      settleWithLock();
    } catch (InternalError e) {
      var _ = log.interrupted(e);
    } finally {
      gate.leave(ticket);
    }
  }

  /**
   * Brings the displaced records into memory and the CPU cache, so that the lock is held only
   * briefly. Writers may add more meanwhile, and faster than a disk can read them.
   */
  private void load() {
    if (loadShare()) {
      hurrying.incrementAndGet();
      try {
        while (loadShare()) {
          // Other threads take shares too.
        }
      } finally {
        hurrying.decrementAndGet();
      }
    }
  }

  /** Loads the next records that no thread has claimed, and returns whether too many remain. */
  private boolean loadShare() {
    boolean isCold = cold.isChecking();
    long[] addresses;
    List<Displaced> share;
    long claimedUpTo;
    lock.lock();
    try {
      int unclaimed = Math.max(0, size - claimed);
      int count = isCold ? Math.min(unclaimed, COLD_SHARE) : unclaimed;
      share = isCold && count > 0 ? List.copyOf(list.subList(claimed, claimed + count)) : List.of();
      addresses = new long[2 * count];
      for (int i = 0; i < count; i++, claimed++) {
        addresses[2 * i] = list.get(claimed).address;
        addresses[2 * i + 1] = list.get(claimed).successor;
      }
      claimedUpTo = settled + claimed;
    } finally {
      lock.unlock();
    }
    long sum = 0;
    for (int i = 0; i < addresses.length; i += 2) {
      // The successor has just been written, and so is in memory.
      sum += touch(addresses[i], true) + touch(addresses[i + 1], false);
    }
    share.forEach(entry -> entry.isFetched = true);
    loaded = sum;
    MapFaults.surface();
    // Records in memory are quick to settle, and a writer that had to help would be slower.
    return addresses.length > 0
        && settled < claimedUpTo
        && added.get() - claimedUpTo > (isCold ? 0 : BATCH);
  }

  private long touch(long address, boolean mayBeCold) {
    Segment segment = segments.at(address);
    if (segment == null) {
      return 0; // settled and compacted in the meantime
    }
    int offset = Address.offset(address);
    if (mayBeCold) {
      segment.fetch(offset, offset, 0);
    }
    return segment.shapeAt(offset);
  }

  /** Like {@link #settle}, for a caller that does not hold the write lock. */
  void settleWithLock() {
    lock.lock();
    try {
      settle();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Empties the list, which makes the indexes and the live-byte counts exact. Requires the write
   * lock.
   *
   * @throws InternalError if a record cannot be read, which also stops the log
   */
  void settle() {
    if (settled == added.getPlain()) {
      return;
    }
    try {
      // Newest first, so that the newest displaced record of a key is the one that returns.
      for (; size > 0; size--) {
        settle(list.get(size - 1));
      }
      MapFaults.surface();
    } catch (InternalError e) {
      var _ = log.interrupted(e);
      throw e;
    }
    claimed = 0;
    settled = added.getPlain();
    if (list.size() > MAX_IDLE) {
      list.subList(MAX_IDLE, list.size()).clear();
      list.trimToSize();
    }
  }

  private void settle(Displaced record) {
    Segment segment = segmentOf(record.address);
    int offset = Address.offset(record.address);
    if (!record.isFetched) {
      segment.fetch(offset, offset, 0);
    }
    if (segment.hasSameKey(offset, segmentOf(record.successor), Address.offset(record.successor))
        || isSuperseded(record, segment, offset)) {
      segment.addLive(-RecordFormat.size(segment.shapeAt(offset)));
    } else {
      MapFaults.surface();
      record.table().index.put(record.hash, record.address, 0);
    }
  }

  /** A record with a corrupt key is not superseded, so that reads keep reporting the damage. */
  private boolean isSuperseded(Displaced record, Segment segment, int offset) {
    if (!segment.hasHash(offset, record.table().id, record.hash, seed)) {
      return false;
    }
    byte[] key = segment.keyAt(offset);
    return record.table().index.find(record.hash, key, 0, key.length) != 0;
  }

  /** Never null, because compaction settles the list before it retires a segment. */
  private Segment segmentOf(long address) {
    return Objects.requireNonNull(segments.at(address));
  }
}
