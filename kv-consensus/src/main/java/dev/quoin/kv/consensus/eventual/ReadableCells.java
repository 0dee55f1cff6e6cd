package dev.quoin.kv.consensus.eventual;

import static dev.quoin.kv.spi.storage.Damage.UNNAMED_TABLE;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.state.Cell;
import dev.quoin.kv.core.state.ClockRecord;
import dev.quoin.kv.core.state.ContentPages;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;

/** Reads what is intact in the damaged engine of an eventual replica. Not thread-safe. */
final class ReadableCells {
  private final StorageEngine engine;
  private final ObjLongConsumer<List<Cell>> pages;
  private final List<Cell> page = new ArrayList<>();
  private long pageBytes;
  private long sharedUntil;

  /** The hybrid time of the latest cell in a table whose name is lost. */
  private long latestUnnamed;

  private boolean isCutShort;

  private ReadableCells(StorageEngine engine, ObjLongConsumer<List<Cell>> pages) {
    this.engine = engine;
    this.pages = pages;
  }

  /**
   * Scans each table once. Blocks.
   *
   * @param pages receives the cells, and the time before which they were shared or 0
   * @return false if the engine may hold further writes that no peer has: a scan has ended early,
   *     or recent entries have no keyspace
   */
  static boolean read(StorageEngine engine, ObjLongConsumer<List<Cell>> pages) {
    return new ReadableCells(engine, pages).read();
  }

  private boolean read() {
    for (String table : engine.tableNames()) {
      if (table.equals(MetaRecord.TABLE) || table.startsWith(UNNAMED_TABLE)) {
        scan(table, this::examine);
      }
    }
    for (String table : engine.tableNames()) {
      if (StoreLayout.isKeyspace(table) && StoreLayout.keyspace(table) != ExpiryIndex.KEYSPACE) {
        int keyspace = StoreLayout.keyspace(table);
        scan(table, (key, stored) -> add(new Cell(keyspace, key, stored)));
      }
    }
    flush();
    return !isCutShort && (latestUnnamed == 0 || latestUnnamed < sharedUntil);
  }

  private void examine(Bytes key, Bytes stored) {
    if (key.equals(ClockRecord.KEY)) {
      sharedUntil = ClockRecord.decode(stored).sharedUntil();
    } else {
      latestUnnamed =
          Math.max(latestUnnamed, ValueHeader.decode(UNNAMED_TABLE, key, stored).index());
    }
  }

  private void add(Cell cell) {
    cell.header();
    page.add(ContentPages.detached(cell));
    pageBytes += cell.key().length() + cell.stored().length();
  }

  private void flush() {
    pages.accept(List.copyOf(page), sharedUntil);
    page.clear();
    pageBytes = 0;
  }

  /** Visits the records of a table. The visitor throws DAMAGED for a corrupt one. */
  private void scan(String table, BiConsumer<Bytes, Bytes> visitor) {
    Cursor cursor;
    try {
      cursor = engine.scan(engine.table(table), ScanRange.all());
    } catch (KvException e) {
      cutShort(e);
      return;
    }
    try (cursor) {
      while (advance(cursor)) {
        try {
          visitor.accept(cursor.key(), cursor.value());
        } catch (KvException e) {
          if (e.code() != ErrorCode.DAMAGED) {
            throw e;
          }
        }
        if (pageBytes >= HandoffTarget.PAGE_BYTES) {
          flush();
        }
      }
    }
  }

  private boolean advance(Cursor cursor) {
    try {
      return cursor.next();
    } catch (KvException e) {
      cutShort(e);
      return false;
    }
  }

  private void cutShort(KvException failure) {
    if (!TableReader.isUnreadable(failure)) {
      throw failure;
    }
    isCutShort = true;
  }
}
