package dev.quoin.kv.core.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.operation.ExpirySweep;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadMeter;
import dev.quoin.kv.core.operation.ReadTally;
import dev.quoin.kv.core.operation.StaleRecords;
import dev.quoin.kv.core.operation.StoredEntry;
import dev.quoin.kv.core.state.RecentWrites.LastWrite;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of a replica in an eventual pool. Writes may arrive in any order and any number of
 * times; for each key, the greatest version wins. Engines of any kind that receive the same writes
 * have equal entries.
 *
 * <p>Calls of {@link #merge}, {@link #sweep}, {@link #drop}, {@link #rebuildDigest} and {@link
 * #mark} must be serialized. Other methods are thread-safe. The caller closes the engine.
 */
public final class LastWriteWinsStore {
  private static final Bytes CLOCK = Bytes.utf8("clock");

  /** The size at which a batch is written; below the batch limit of every engine. */
  private static final long BATCH_BYTES = 8L << 20;

  private static final int RECORDS_PER_STEP = 1_000;

  private final StorageEngine engine;
  private final Durability durability;
  private final Tables tables;
  private final Duration grace;
  private final ContentDigest digest = new ContentDigest();
  private final ContentPages pages;
  private final AtomicBoolean needsDigest = new AtomicBoolean();
  private final RecentWrites recent = new RecentWrites();

  /** The digest changes of the current batch. */
  private final ContentDigest.Changes changes = new ContentDigest.Changes();

  private final StaleRecords stale = new StaleRecords();

  /** The number of index records that merges have added since the last sweep. */
  private long addedRecords;

  private long tickedMillis;
  private long batchNumber = 1;

  private volatile long latest;
  private long position;

  private LastWriteWinsStore(StorageEngine engine, Durability durability, Duration grace) {
    this.engine = engine;
    this.durability = durability;
    this.grace = grace;
    this.tables = new Tables(engine);
    StoreLayout.claim(engine, tables.meta(), StoreLayout.MERGED, durability);
    Bytes clock = engine.get(tables.meta(), CLOCK);
    if (clock != null) {
      ByteBuffer fields = MetaRecord.open(CLOCK, clock);
      this.latest = fields.getLong();
      this.position = fields.getLong();
    }
    this.pages = new ContentPages(engine, digest);
  }

  /**
   * Opens the store in an engine.
   *
   * @param durability the durability of its engine writes
   * @param grace the minimum time for which tombstones are kept
   * @throws KvException WRONG_ENGINE if the engine holds another kind of store; DAMAGED or
   *     FORMAT_TOO_NEW
   */
  public static LastWriteWinsStore open(
      StorageEngine engine, Durability durability, Duration grace) {
    return new LastWriteWinsStore(engine, durability, grace);
  }

  /** Durably marks an engine that holds only entries up to {@code latest} as such a store. */
  public static void initialize(StorageEngine engine, long latest) {
    LastWriteWinsStore store =
        new LastWriteWinsStore(engine, StoreLayout.unlogged(engine), Duration.ZERO);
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
        for (Cell cell : writes.get(i)) {
          if (cost > maxBatchBytes && batch.bytes() > BATCH_BYTES) {
            write(batch);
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
            index(batch, cell, header, header.timestamp());
            addedRecords += header.expiresAtMillis() == ValueHeader.NEVER ? 0 : 1;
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
    }
    recent.written();
    batchNumber++;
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
    Bytes stored = tables.has(keyspace) ? storedOrEmpty(tables.of(keyspace), key) : null;
    return stored == null || new Cell(keyspace, key, stored).intactHeader() == null
        ? null
        : StoredEntry.decode(StoreLayout.table(keyspace), key, stored);
  }

  /** Adds a tombstone or an expiring entry to the expiry index, so that a sweep visits it. */
  private void index(WriteBatch batch, Cell cell, ValueHeader header, long hybridNow) {
    if (header.expiresAtMillis() == ValueHeader.NEVER) {
      return;
    }
    long now = HybridLogicalClock.millis(hybridNow);
    long due = Cell.isRemoval(header) ? now + grace.toMillis() : header.expiresAtMillis();
    Bytes record = ExpiryIndex.key(cell.keyspace(), cell.key(), Math.max(now, due), now);
    Bytes value = ExpiryIndex.value(cell.key());
    batch.put(
        tables.of(ExpiryIndex.KEYSPACE),
        record,
        new ValueHeader(header.index(), 0, hybridNow, ValueHeader.NEVER).encode(record, value),
        value);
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
   * Reclaims space. Replaces each expired entry with a tombstone of the same version, and purges
   * tombstones that are past the grace period and that all replicas have received. Removes stale
   * index records. Does enough work to outpace the merges since the last call.
   *
   * @param now the current hybrid time
   * @param known the hybrid time up to which all replicas have received every deletion
   * @return whether more work may be due now
   */
  public boolean sweep(long now, long known) {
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
    // An expiring entry is visited twice, the second time as a tombstone.
    long steps = 1 + 3 * addedRecords / RECORDS_PER_STEP;
    addedRecords = 0;
    boolean hasMoreDue = true;
    for (; steps > 0 && (hasMoreDue || stale.hasWork()); steps--) {
      hasMoreDue = hasMoreDue && sweepDue(records, now, known);
      removeStale(records, millis);
    }
    return hasMoreDue || stale.hasWork();
  }

  /** Returns whether so many index records were added that {@link #sweep} should run early. */
  public boolean needsSweep() {
    return addedRecords >= 8 * RECORDS_PER_STEP;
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

  private boolean sweepDue(Table records, long now, long known) {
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
        if (visited.add(place) && tables.has(place.keyspace())) {
          sweep(place, now, known, batch);
        }
      }
      write(batch);
    }
    return all.size() == RECORDS_PER_STEP;
  }

  private void sweep(ExpiryIndex.Place place, long now, long known, WriteBatch batch) {
    Table table = tables.of(place.keyspace());
    Bytes stored = storedOrEmpty(table, place.key());
    Cell cell = new Cell(place.keyspace(), place.key(), stored == null ? Bytes.EMPTY : stored);
    ValueHeader header = cell.intactHeader();
    if (header == null || !header.isExpiredAt(now)) {
      return;
    }
    if (!Cell.isRemoval(header)) {
      Cell removal = Cell.removal(cell.keyspace(), cell.key(), header);
      batch.put(table, cell.key(), removal.stored());
      index(batch, removal, removal.header(), now);
      changes.add(ContentDigest.hash(cell.keyspace(), cell.key()), -weight(cell));
    } else if (header.index() < Math.min(known, now - HybridLogicalClock.at(grace.toMillis()))) {
      batch.delete(table, cell.key());
    } else {
      index(batch, cell, header, now);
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
  }

  /** Returns whether a {@link #drop} has had to wait for the digest since the last call. */
  public boolean takeNeedsDigest() {
    return needsDigest.getAndSet(false);
  }

  /** Drops the matching keyspaces with all their entries. */
  public void drop(IntPredicate isDropped) {
    for (int keyspace : pages.keyspaces()) {
      // A keyspace can be subtracted only from a complete digest; otherwise a later call drops it.
      if (isDropped.test(keyspace)) {
        if (pages.sums() == null) {
          needsDigest.set(true);
          return;
        }
        pages.forget(keyspace);
        recent.clear();
        engine.dropTable(tables.of(keyspace));
        tables.forget(keyspace);
      }
    }
  }

  /**
   * Records that the log is merged up to a position. The next engine sync makes the position and
   * the merged writes durable.
   */
  public void mark(long reached) {
    ByteBuffer clock = ByteBuffer.allocate(2 * Long.BYTES).putLong(latest).putLong(reached);
    engine.put(tables.meta(), CLOCK, MetaRecord.seal(CLOCK, clock), durability);
    position = reached;
  }
}
