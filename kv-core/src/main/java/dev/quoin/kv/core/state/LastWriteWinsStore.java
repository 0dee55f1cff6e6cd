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
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.state.RecentWrites.Last;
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
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What writes make of an engine that come in any order and any number of times: of two writes of a
 * key the one with the greater version stays. Two engines that were given the same writes have
 * equal entries, whatever their kind.
 *
 * <p>{@link #merge}, {@link #sweep}, {@link #drop}, {@link #sumUpAgain} and {@link #mark} are for
 * one thread at a time, the rest for any. The engine is not closed by this.
 */
public final class LastWriteWinsStore {
  private static final Bytes CLOCK = Bytes.utf8("clock");

  /** Below what every engine takes at once. */
  private static final long BATCH_BYTES = 8L << 20;

  private static final int SWEPT_AT_ONCE = 1_000;

  private final StorageEngine engine;
  private final Durability durability;
  private final Tables tables;
  private final Duration grace;
  private final ContentDigest digest = new ContentDigest();
  private final ContentPages pages;
  private final RecentWrites recent = new RecentWrites();

  /** What the batch that is being made will change in the digest. */
  private final ContentDigest.Changes changes = new ContentDigest.Changes();

  /** Of that batch. */
  private long number = 1;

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
   * Opens what is in an engine.
   *
   * @param durability what its writes take
   * @param grace for how long removals are remembered at least
   * @throws KvException WRONG_ENGINE if the engine holds something else, DAMAGED, FORMAT_TOO_NEW
   */
  public static LastWriteWinsStore open(
      StorageEngine engine, Durability durability, Duration grace) {
    return new LastWriteWinsStore(engine, durability, grace);
  }

  /** Makes a store of an engine that holds entries up to a hybrid time, and nothing else. */
  public static void begin(StorageEngine engine, long latest) {
    LastWriteWinsStore store =
        new LastWriteWinsStore(engine, StoreLayout.unlogged(engine), Duration.ZERO);
    store.latest = latest;
    store.mark(0);
    engine.sync();
  }

  /** Returns the greatest hybrid time of its writes, or a little less after a crash. */
  public long latest() {
    return latest;
  }

  /** Returns the last position that was marked. */
  public long position() {
    return position;
  }

  /** Returns the way to all of its writes, page by page, and to what they add up to. */
  public ContentPages pages() {
    return pages;
  }

  /** As {@link #mergeAll}, for what was written together. */
  public int merge(List<Cell> cells) {
    return mergeAll(List.of(cells), new long[1]);
  }

  /**
   * Takes writes in. Those that were made together are seen together.
   *
   * @param winners receives, for each element of {@code writes}, the greatest hybrid time of a
   *     stored write that beat one of its cells, also at an equal time
   * @return how many of them were newer than what was there
   * @throws KvException as the engine
   */
  public int mergeAll(List<List<Cell>> writes, long[] winners) {
    int taken = 0;
    int keyspace = -1;
    Table table = null;
    boolean isWritten = false;
    long greatest = latest;
    try (WriteBatch batch = engine.newBatch()) {
      for (int i = 0; i < writes.size(); i++) {
        if (batch.bytes() >= BATCH_BYTES) {
          write(batch);
        }
        for (Cell cell : writes.get(i)) {
          long hash = ContentDigest.hash(cell.keyspace(), cell.key());
          Last known = recent.find(hash, cell.keyspace(), cell.key());
          Last last = known == null ? read(cell) : known;
          ValueHeader header = ValueHeader.trusted(cell.stored());
          // What the engine has already may be later than the last mark.
          greatest = Math.max(greatest, header.index());
          int order = last == null ? -1 : last.compareTo(header, cell.stored());
          if (last == null || order < 0) {
            long weight = weight(hash, header, cell.stored());
            if (table == null || keyspace != cell.keyspace()) {
              keyspace = cell.keyspace();
              table = tables.of(keyspace);
            }
            batch.put(table, cell.key(), cell.stored());
            index(batch, cell, header, header.timestamp());
            changes.add(hash, weight - (last == null ? 0 : last.weight()));
            recent.put(hash, Last.of(cell, header, weight, number));
            taken++;
          } else if (order > 0) {
            winners[i] = Math.max(winners[i], last.index());
          }
        }
      }
      write(batch);
      latest = greatest;
      isWritten = true;
      return taken;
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
    number++;
  }

  /** Returns the last write of a key in the engine; one that is damaged is as good as none. */
  private @Nullable Last read(Cell cell) {
    Bytes stored = engine.get(tables.of(cell.keyspace()), cell.key());
    if (stored == null) {
      return null;
    }
    Cell there = new Cell(cell.keyspace(), cell.key(), stored);
    ValueHeader header = there.intactHeader();
    return header == null ? null : Last.of(there, header, weight(there), 0);
  }

  /** Removals, and those entries that will expire, are looked at again. */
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

  /** Returns what a write adds to the digest; nothing if it is damaged. */
  static long weight(Cell cell) {
    ValueHeader header = cell.intactHeader();
    return header == null
        ? 0
        : weight(ContentDigest.hash(cell.keyspace(), cell.key()), header, cell.stored());
  }

  private static long weight(long hash, ValueHeader header, Bytes stored) {
    return Cell.isRemoval(header) ? 0 : ContentDigest.identity(hash, header, stored);
  }

  /**
   * Returns the newest write of a key, be it a removal; null if there was none.
   *
   * @throws KvException as the engine; DAMAGED, until another replica has told it anew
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
   * Answers a query as of now.
   *
   * @param hybridTime the time by which entries have expired
   * @param late says whether the caller's time is up; asked now and then
   * @throws KvException NOT_APPLIED, as {@link KeyspaceStateMachine#read}
   */
  public Response read(Query query, long hybridTime, BooleanSupplier late) {
    return query.execute(
        tables.reader(query.keyspace()),
        hybridTime,
        () -> {
          if (late.getAsBoolean()) {
            throw KvException.notApplied(ErrorCode.DEADLINE_EXCEEDED, "the call's time was up");
          }
        });
  }

  /**
   * Makes room: an entry that has expired becomes a removal of the same version, and removals are
   * forgotten that nobody can lack any more.
   *
   * @param now the hybrid time
   * @param known up to which hybrid time all replicas have heard of every removal
   * @return whether there is more to do at once
   */
  public boolean sweep(long now, long known) {
    if (!tables.hasExpiring()) {
      return false;
    }
    long millis = HybridLogicalClock.millis(now);
    Table records = tables.of(ExpiryIndex.KEYSPACE);
    List<Entry> all = due(records, millis);
    if (all.isEmpty()) {
      return false;
    }
    recent.clear();
    changes.clear();
    Set<ExpiryIndex.Place> looked = new HashSet<>();
    try (WriteBatch batch = engine.newBatch()) {
      for (Entry due : all) {
        batch.delete(records, due.key());
        ExpiryIndex.Place place = ExpiryIndex.place(due.key(), due.value());
        if (looked.add(place)) {
          sweep(place, now, known, batch);
        }
      }
      write(batch);
    }
    return all.size() == SWEPT_AT_ONCE;
  }

  private void sweep(ExpiryIndex.Place place, long now, long known, WriteBatch batch) {
    Table table = tables.of(place.keyspace());
    Bytes stored = engine.get(table, place.key());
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
      while (due.size() < SWEPT_AT_ONCE && cursor.next()) {
        due.add(ValueHeader.read(records.name(), cursor.key(), cursor.value()));
      }
    }
    return due;
  }

  /** Reads a page for a backup, as {@link Export#scan}. For any thread. */
  public Export.Entries export(int keyspace, @Nullable Bytes from, long sinceMillis) {
    return tables.export(keyspace, from, sinceMillis);
  }

  /** Has the digest made anew, as damage has come between it and what there is. */
  public void sumUpAgain() {
    pages.restart();
  }

  /** Removes keyspaces with all their entries. */
  public void drop(IntPredicate isDropped) {
    for (int keyspace : pages.keyspaces()) {
      // What is not added up yet cannot be taken out again: then a little later.
      if (isDropped.test(keyspace) && pages.sums() != null) {
        pages.forget(keyspace);
        recent.clear();
        engine.dropTable(tables.of(keyspace));
        tables.forget(keyspace);
      }
    }
  }

  /**
   * Says that everything up to a position of a log is merged: the next sync of the engine makes
   * both durable.
   */
  public void mark(long reached) {
    ByteBuffer clock = ByteBuffer.allocate(2 * Long.BYTES).putLong(latest).putLong(reached);
    engine.put(tables.meta(), CLOCK, MetaRecord.seal(CLOCK, clock), durability);
    position = reached;
  }
}
