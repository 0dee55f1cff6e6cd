package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.RecentWrites.LastWrite;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.operation.ExpirySweep;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadMeter;
import dev.quoin.kv.core.operation.ReadTally;
import dev.quoin.kv.core.operation.StaleRecords;
import dev.quoin.kv.core.operation.StoredEntry;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of a replica in an eventual pool. Writes may arrive in any order and any number of
 * times; for each key, the greatest version wins. Engines of any kind that receive the same writes
 * have equal entries.
 *
 * <p>Calls of {@link #merge}, {@link #sweep}, {@link #sweepRanges}, {@link #purge}, {@link
 * #lateDeletions}, {@link #beginDrops}, {@link #rebuildDigest} and {@link #mark} must be
 * serialized. Other methods are thread-safe. The caller closes the engine.
 */
public final class LastWriteWinsStore {
  /** The size at which a batch is written; below the batch limit of every engine. */
  private static final long BATCH_BYTES = 8L << 20;

  private static final int RECORDS_PER_STEP = 1_000;

  /** The cells that are searched for each new tombstone, which keeps purges ahead of deletes. */
  private static final int CELLS_PER_TOMBSTONE = 8;

  private final StorageEngine engine;
  private final Durability durability;
  private final Tables tables;
  private final ContentDigest digest = new ContentDigest();
  private final ContentPages pages;
  private final RecentWrites recent = new RecentWrites();

  /** The digest changes of the current batch. */
  private final ContentDigest.Changes changes = new ContentDigest.Changes();

  private final StaleRecords stale = new StaleRecords();

  /** The number of index records that merges have added since the last sweep. */
  private long addedRecords;

  private final RangeTombstones ranges;
  private final TombstoneSearch tombstones;

  /** The number of tombstones that were added since the last purge. */
  private long addedTombstones;

  private final LateDeletions late = new LateDeletions();
  private volatile long revision;

  private long tickedMillis;
  private long batchNumber = 1;

  private volatile long latest;
  private long position;
  private final AtomicLong purgedUntil = new AtomicLong();
  private volatile long replicatedUntil;
  private final AtomicLong purgedTombstones = new AtomicLong();
  private final boolean isOfEarlierRelease;

  private LastWriteWinsStore(StorageEngine engine, Durability durability) {
    this.engine = engine;
    this.durability = durability;
    this.tables = new Tables(engine);
    StoreLayout.claim(engine, tables.meta(), StoreLayout.MERGED, durability);
    engine.keepRoomFor(tables.meta());
    Bytes clock = engine.get(tables.meta(), ClockRecord.KEY);
    ClockRecord record = clock == null ? ClockRecord.NONE : ClockRecord.decode(clock);
    this.latest = record.latest();
    this.position = record.position();
    this.purgedUntil.set(record.purgedUntil());
    this.replicatedUntil = record.replicatedUntil();
    this.isOfEarlierRelease = record.isOfEarlierRelease();
    this.pages = new ContentPages(engine, digest);
    this.ranges = new RangeTombstones(pages);
    this.tombstones = new TombstoneSearch(pages);
  }

  /**
   * Opens the store in an engine.
   *
   * @param durability the durability of its engine writes
   * @throws KvException WRONG_ENGINE if the engine holds another kind of store; DAMAGED or
   *     FORMAT_TOO_NEW
   */
  public static LastWriteWinsStore open(StorageEngine engine, Durability durability) {
    return new LastWriteWinsStore(engine, durability);
  }

  /** Durably marks an engine that holds only entries up to {@code latest} as such a store. */
  public static void initialize(StorageEngine engine, long latest) {
    LastWriteWinsStore store = new LastWriteWinsStore(engine, StoreLayout.unlogged(engine));
    store.latest = latest;
    store.mark(0);
    engine.sync();
  }

  /** Returns the greatest hybrid time of any write; after a crash, possibly slightly less. */
  public long latest() {
    return latest;
  }

  /** Returns the last position passed to {@link #mark}. */
  public long position() {
    return position;
  }

  /**
   * Returns the hybrid time before which some replica may have purged tombstones. An older write of
   * a key that has no cell may thus have been deleted.
   */
  public long purgedUntil() {
    return purgedUntil.get();
  }

  /** Raises {@link #purgedUntil}. The next {@link #mark} stores it. */
  public void recordPurged(long hybridTime) {
    purgedUntil.accumulateAndGet(hybridTime, Math::max);
  }

  /** Returns the hybrid time before which another replica has every write, or 0 if unknown. */
  public long replicatedUntil() {
    return replicatedUntil;
  }

  /** Sets {@link #replicatedUntil}. The next {@link #mark} stores it. */
  public void recordReplicated(long hybridTime) {
    replicatedUntil = hybridTime;
  }

  /**
   * Returns whether the store was last marked by a release that recorded neither {@link
   * #purgedUntil} nor {@link #replicatedUntil}.
   */
  public boolean isOfEarlierRelease() {
    return isOfEarlierRelease;
  }

  /** Returns a number that grows whenever the cells or their digest change. */
  public long revision() {
    return revision;
  }

  /** Returns the number of tombstones that were purged since the store was opened. */
  public long purgedTombstones() {
    return purgedTombstones.get();
  }

  /** Returns the number of {@link RangeTombstone}s in force. */
  public int rangeTombstones() {
    return ranges.count();
  }

  /** Returns the digest and paged access that anti-entropy repair uses. */
  public ContentPages pages() {
    return pages;
  }

  /** Merges the cells of one atomic write; see {@link #mergeAll}. */
  public int merge(List<Cell> cells) {
    return mergeAll(List.of(cells), new long[1]);
  }

  /**
   * Merges writes. The cells of each element of {@code writes} become visible atomically, unless
   * they cost more than an engine batch holds. Earlier releases have logged such writes, and the
   * log completes one that a crash interrupts.
   *
   * @param winners receives, for each element of {@code writes}, the greatest hybrid time of a
   *     stored write that beat one of its cells, including by a tie-break
   * @return the number of cells that were newer than the stored ones
   * @throws KvException if the engine fails
   */
  public int mergeAll(List<List<Cell>> writes, long[] winners) {
    int merged = 0;
    int keyspace = -1;
    Table table = null;
    boolean isWritten = false;
    long greatest = latest;
    long maxBatchBytes = engine.limits().batchBytes();
    try (WriteBatch batch = engine.newBatch()) {
      for (int i = 0; i < writes.size(); i++) {
        long cost = Cell.cost(writes.get(i)).bytes();
        if (batch.count() > 0 && batch.bytes() + cost > BATCH_BYTES) {
          write(batch);
        }
        for (Cell given : writes.get(i)) {
          if (cost > maxBatchBytes && batch.bytes() > BATCH_BYTES) {
            write(batch);
          }
          RangeTombstone covering = ranges.covering(given);
          Cell cell = covering == null ? given : covering.removal(given);
          if (covering != null) {
            winners[i] = Math.max(winners[i], covering.stamp().index());
          }
          long hash = ContentDigest.hash(cell.keyspace(), cell.key());
          LastWrite known = recent.find(hash, cell.keyspace(), cell.key());
          LastWrite last = known == null ? read(cell) : known;
          ValueHeader header = ValueHeader.trusted(cell.stored());
          // Count duplicates too: after a crash, the engine can hold writes later than the last
          // mark.
          greatest = Math.max(greatest, header.index());
          int order = last == null ? -1 : last.compareTo(header, cell.stored());
          // The cache does not know that the stored copy of the same write is damaged.
          boolean repairs =
              order == 0 && known != null && known.batch() != batchNumber && read(cell) == null;
          if (last == null || order < 0 || repairs) {
            long weight = weight(hash, header, cell.stored());
            if (table == null || keyspace != cell.keyspace()) {
              keyspace = cell.keyspace();
              table = tables.of(keyspace);
            }
            batch.put(table, cell.key(), cell.stored());
            track(batch, cell, header);
            changes.add(hash, weight - (last == null ? 0 : last.weight()));
            recent.put(hash, LastWrite.of(cell, header, weight, batchNumber));
            merged++;
          } else if (order > 0) {
            winners[i] = Math.max(winners[i], last.index());
          }
        }
      }
      write(batch);
      latest = greatest;
      isWritten = true;
      return merged;
    } finally {
      if (!isWritten) {
        recent.clear();
        changes.clear();
      }
    }
  }

  private void write(WriteBatch batch) {
    if (batch.count() > 0) {
      engine.write(batch, durability);
      digest.add(changes);
      changes.clear();
      batch.clear();
      changed();
    }
    recent.written();
    batchNumber++;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Writes are serialized.
  private void changed() {
    revision++;
  }

  /** Returns the stored write of a cell's key, or null if it is absent or damaged. */
  private @Nullable LastWrite read(Cell cell) {
    Bytes stored = storedOrEmpty(tables.of(cell.keyspace()), cell.key());
    if (stored == null) {
      return null;
    }
    Cell existing = new Cell(cell.keyspace(), cell.key(), stored);
    ValueHeader header = existing.intactHeader();
    return header == null ? null : LastWrite.of(existing, header, weight(existing), 0);
  }

  /** Returns a stored value, an empty one if the engine rejects it as damaged, or null. */
  private @Nullable Bytes storedOrEmpty(Table table, Bytes key) {
    try {
      return engine.get(table, key);
    } catch (KvException e) {
      if (e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
      return Bytes.EMPTY;
    }
  }

  /** Returns an entry, or null if it is absent or damaged. Its repair indexes it again. */
  private @Nullable StoredEntry intact(int keyspace, Bytes key) {
    Bytes stored = isLive(keyspace) ? storedOrEmpty(tables.of(keyspace), key) : null;
    return stored == null || new Cell(keyspace, key, stored).intactHeader() == null
        ? null
        : StoredEntry.decode(StoreLayout.table(keyspace), key, stored);
  }

  /** Makes a new cell known to the sweep or the purge that will have to visit it. */
  private void track(WriteBatch batch, Cell cell, ValueHeader header) {
    if (cell.isDeletion() || header.expiresAtMillis() != ValueHeader.NEVER) {
      late.add(Cell.endOf(header));
    }
    if (cell.keyspace() == RangeTombstone.KEYSPACE) {
      ranges.merged(cell);
    }
    if (Cell.isRemoval(header)) {
      tombstones.add(Cell.endOf(header));
      addedTombstones++;
    } else if (header.expiresAtMillis() != ValueHeader.NEVER) {
      index(batch, cell, header);
      addedRecords++;
    }
  }

  private void index(WriteBatch batch, Cell cell, ValueHeader header) {
    long expiry = header.expiresAtMillis();
    // After a wrong clock, timestamps are ahead of the clock that judges the expiry.
    long written = Math.min(expiry, HybridLogicalClock.millis(header.timestamp()));
    Bytes record = ExpiryIndex.key(cell.keyspace(), cell.key(), expiry, Math.max(0, written));
    Bytes value = ExpiryIndex.value(cell.key());
    ValueHeader own = new ValueHeader(header.index(), 0, header.timestamp(), ValueHeader.NEVER);
    batch.put(tables.of(ExpiryIndex.KEYSPACE), record, own.encode(record, value), value);
  }

  /** Returns a cell's contribution to the digest, which is 0 for a tombstone or a damaged cell. */
  static long weight(Cell cell) {
    ValueHeader header = cell.intactHeader();
    return header == null
        ? 0
        : weight(ContentDigest.hash(cell.keyspace(), cell.key()), header, cell.stored());
  }

  private static long weight(long hash, ValueHeader header, Bytes stored) {
    return Cell.isRemoval(header) ? 0 : ContentDigest.fingerprint(hash, header, stored);
  }

  /**
   * Returns the newest cell of a key, which may be a tombstone, or null if there is none.
   *
   * @throws KvException if the engine fails; DAMAGED until another replica has repaired the cell
   */
  public @Nullable Cell find(int keyspace, Bytes key) {
    Bytes stored = tables.has(keyspace) ? engine.get(tables.of(keyspace), key) : null;
    if (stored == null) {
      return null;
    }
    Cell found = new Cell(keyspace, key, stored);
    found.header();
    return found;
  }

  /**
   * Like {@link #find}, for each of several keys.
   *
   * @throws KvException TOO_LARGE if several cells exceed {@code maxBytes} in total; or the failure
   *     of {@code meter}
   */
  public List<@Nullable Cell> findAll(
      int keyspace, List<Bytes> keys, long maxBytes, ReadMeter meter) {
    List<@Nullable Cell> cells = new ArrayList<>(keys.size());
    int count = 0;
    long bytes = 0;
    for (Bytes key : keys) {
      Cell cell = find(keyspace, key);
      cells.add(cell);
      if (cell != null) {
        bytes += key.length() + cell.stored().length() - ValueHeader.trusted(cell.stored()).bytes();
        ReadTally.checkSize(++count, bytes, maxBytes);
        meter.collected(count, bytes);
      }
    }
    return cells;
  }

  /** Returns whether the store has this write or a later one of its key, undamaged. */
  public boolean has(Cell cell) {
    LastWrite last = tables.has(cell.keyspace()) ? read(cell) : null;
    return last != null && last.compareTo(ValueHeader.trusted(cell.stored()), cell.stored()) >= 0;
  }

  /** Returns whether a key has a cell, even a tombstone or a damaged one. */
  public boolean contains(int keyspace, Bytes key) {
    return tables.has(keyspace) && storedOrEmpty(tables.of(keyspace), key) != null;
  }

  /**
   * Executes a query on the current state.
   *
   * @param hybridTime the time that decides which entries have expired
   * @param isTimedOut returns whether the call has timed out; polled periodically
   * @throws KvException as {@link KeyspaceStateMachine#read} does
   */
  public Response read(Query query, long hybridTime, BooleanSupplier isTimedOut) {
    return query.execute(
        tables.reader(query.keyspace()), hybridTime, Tables.deadlineCheck(isTimedOut));
  }

  /**
   * Replaces with tombstones the entries that have expired, which keep their versions, and those
   * that a range tombstone covers. Removes stale index records. Does enough work to outpace the
   * merges since the last call.
   *
   * @param now the current hybrid time
   * @return whether more work may be due now
   */
  public boolean sweep(long now) {
    boolean hasUnswept = sweepRanges();
    return sweepExpired(now) || hasUnswept;
  }

  /** Deletes some of the entries that range tombstones cover, and returns whether more remain. */
  public boolean sweepRanges() {
    if (ranges.hasUnswept()) {
      SweepStep step = new SweepStep();
      merge(ranges.nextRemovals(step));
      ranges.swept(step);
    }
    return ranges.hasUnswept();
  }

  /** Returns whether reads may still find entries that a range tombstone covers. */
  public boolean hasUnsweptRanges() {
    return ranges.hasUnswept();
  }

  private boolean sweepExpired(long now) {
    if (!tables.hasExpiring()) {
      return false;
    }
    long millis = HybridLogicalClock.millis(now);
    Table records = tables.of(ExpiryIndex.KEYSPACE);
    if (Math.abs(millis - tickedMillis) >= ExpirySweep.PERIOD.toMillis() / 2) {
      tickedMillis = millis;
      stale.tick();
    }
    stale.added(addedRecords);
    long steps = 1 + 3 * addedRecords / RECORDS_PER_STEP;
    addedRecords = 0;
    boolean hasMoreDue = true;
    for (; steps > 0 && (hasMoreDue || stale.hasWork()); steps--) {
      hasMoreDue = hasMoreDue && sweepDue(records, now);
      removeStale(records, millis);
    }
    return hasMoreDue || stale.hasWork();
  }

  /** Returns whether {@link #sweep} and {@link #purge} should run early. */
  public boolean needsSweep() {
    return addedRecords >= 8 * RECORDS_PER_STEP
        || addedTombstones >= RECORDS_PER_STEP
        || ranges.hasUnswept();
  }

  private void removeStale(Table records, long millis) {
    List<Bytes> found = stale.next(engine, records, this::intact, millis, RECORDS_PER_STEP);
    if (!found.isEmpty()) {
      try (WriteBatch batch = engine.newBatch()) {
        found.forEach(record -> batch.delete(records, record));
        engine.write(batch, durability);
      }
    }
  }

  private boolean sweepDue(Table records, long now) {
    List<Entry> all = due(records, HybridLogicalClock.millis(now));
    if (all.isEmpty()) {
      return false;
    }
    recent.clear();
    changes.clear();
    Set<ExpiryIndex.Place> visited = new HashSet<>();
    try (WriteBatch batch = engine.newBatch()) {
      for (Entry due : all) {
        batch.delete(records, due.key());
        ExpiryIndex.Place place = ExpiryIndex.place(due.key(), due.value());
        if (visited.add(place) && isLive(place.keyspace())) {
          expire(place, now, batch);
        }
      }
      write(batch);
    }
    return all.size() == RECORDS_PER_STEP;
  }

  private void expire(ExpiryIndex.Place place, long now, WriteBatch batch) {
    Table table = tables.of(place.keyspace());
    Bytes stored = storedOrEmpty(table, place.key());
    Cell cell = new Cell(place.keyspace(), place.key(), stored == null ? Bytes.EMPTY : stored);
    ValueHeader header = cell.intactHeader();
    if (header != null && header.isExpiredAt(now) && !Cell.isRemoval(header)) {
      batch.put(table, cell.key(), cell.expired(header).stored());
      changes.add(ContentDigest.hash(cell.keyspace(), cell.key()), -weight(cell));
      tombstones.add(Cell.endOf(header));
      addedTombstones++;
    }
  }

  /** Returns the deletions that {@link #purge} leaves out, because other replicas may lack them. */
  public LateDeletions lateDeletions() {
    return late;
  }

  /**
   * Purges some of the tombstones from before a hybrid time, enough to outpace the deletes since
   * the last call. No replica may still have or receive a write that one of them supersedes.
   *
   * @param isUrgent whether the node needs the space now
   * @return whether the caller should call again without a pause
   */
  public boolean purge(long before, boolean isUrgent) {
    long steps = 1 + CELLS_PER_TOMBSTONE * addedTombstones / SweepStep.MAX_CELLS;
    addedTombstones = 0;
    int purged = 0;
    for (; steps > 0 && tombstones.hasWork(before); steps--) {
      List<Cell> found = tombstones.next(before, late);
      remove(found);
      purged = found.size();
    }
    List<Cell> retirements =
        ranges.hasUnswept() ? List.of() : ranges.retirements(before, late, RECORDS_PER_STEP);
    if (!retirements.isEmpty()) {
      retirements.forEach(cell -> recordPurged(cell.version().index()));
      mark(position);
      merge(retirements);
    }
    boolean isFruitful = purged >= SweepStep.MAX_CELLS / CELLS_PER_TOMBSTONE;
    return (isUrgent || isFruitful) && tombstones.hasWork(before);
  }

  private void remove(List<Cell> purged) {
    if (purged.isEmpty()) {
      return;
    }
    recent.clear();
    try (WriteBatch batch = engine.newBatch()) {
      for (Cell cell : purged) {
        recordPurged(cell.version().index() + 1);
        batch.delete(tables.of(cell.keyspace()), cell.key());
      }
      batch.put(tables.meta(), ClockRecord.KEY, clockRecord(position));
      write(batch);
      purgedTombstones.addAndGet(purged.size());
    } catch (KvException e) {
      purged.forEach(cell -> tombstones.add(Cell.endOf(cell.header())));
      throw e;
    }
  }

  private List<Entry> due(Table records, long millis) {
    List<Entry> due = new ArrayList<>();
    try (Cursor cursor = engine.scan(records, ScanRange.forward(ExpiryIndex.due(0, millis)))) {
      while (due.size() < RECORDS_PER_STEP && cursor.next()) {
        due.add(ValueHeader.read(records.name(), cursor.key(), cursor.value()));
      }
    }
    return due;
  }

  /** Reads a page for a backup, as {@link Export#scan} does. */
  public Export.Entries export(int keyspace, @Nullable Bytes from, long sinceMillis) {
    return tables.export(keyspace, from, sinceMillis);
  }

  /** Runs one step of a scrub, as {@link KeyspaceStateMachine#scrub} does. */
  public boolean scrub(Scrub scrub) {
    return scrub.step(engine, tables.permanent());
  }

  /** Starts rebuilding the digest, after damage has made it differ from the stored entries. */
  public void rebuildDigest() {
    pages.restart();
    changed();
  }

  /**
   * Hides the matching keyspaces from sweeps and repairs, so that {@link #finishDrops} can remove
   * them while merges continue. The caller must merge no more cells of them.
   */
  public void beginDrops(IntPredicate isDropped) {
    List<Integer> dropped = pages.keyspaces().stream().filter(isDropped::test).toList();
    if (!dropped.isEmpty()) {
      pages.hide(dropped);
      recent.clear();
      changed();
    }
  }

  /** Returns whether {@link #finishDrops} has work. */
  public boolean hasUnfinishedDrops() {
    return !pages.hidden().isEmpty();
  }

  /**
   * Deletes the hidden keyspaces with all their entries. Blocks while it reads them. It may run
   * beside any method but itself, {@link #beginDrops} and {@link #rebuildDigest}.
   */
  public void finishDrops() {
    for (int keyspace : pages.hidden()) {
      pages.subtract(keyspace);
      engine.dropTable(tables.of(keyspace));
      tables.forget(keyspace);
      pages.dropped(keyspace);
    }
  }

  private boolean isLive(int keyspace) {
    return !pages.hidden().contains(keyspace) && tables.has(keyspace);
  }

  /**
   * Records that the log is merged up to a position. The next engine sync makes the position and
   * the merged writes durable.
   */
  public void mark(long reached) {
    engine.put(tables.meta(), ClockRecord.KEY, clockRecord(reached), durability);
    position = reached;
  }

  private Bytes clockRecord(long reached) {
    return new ClockRecord(latest, reached, purgedUntil(), replicatedUntil(), false).encode();
  }
}
