package dev.quoin.kv.core.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.CopyPage;
import dev.quoin.kv.core.operation.CopyPage.Position;
import dev.quoin.kv.core.operation.CopyPage.Row;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads one {@link CopyPage} from the parent of a split. The pages first scan all tables, and then
 * repeat the rows that have changed since the split began, with their current values.
 *
 * <p>The table {@code changed} lists those rows. Its key is a log index and the number of a part,
 * and its value is a sequence of table numbers, each plus one, and keys.
 */
final class ParentRows {
  private static final int PAGE_BYTES = 512 << 10;

  /** Counted for every row, which limits the number of small rows in a page. */
  private static final int ROW_BYTES = 32;

  private final StorageEngine engine;
  private final Tables tables;
  private final List<Row> rows = new ArrayList<>();
  private long pageBytes;
  private long totalBytes;

  private ParentRows(StorageEngine engine, Tables tables, long totalBytes) {
    this.engine = engine;
    this.tables = tables;
    this.totalBytes = totalBytes;
  }

  static CopyPage read(StorageEngine engine, Tables tables, Position from, long time) {
    ParentRows page = new ParentRows(engine, tables, from.bytes());
    Position next = from.table() == Position.CHANGES ? from : page.scan(from);
    return next.table() == Position.CHANGES
        ? page.follow(next, time)
        : new CopyPage(page.rows, next, false, time);
  }

  /** Returns the key of a record in the table {@code changed}. */
  static Bytes changedKey(long index, int part) {
    return Bytes.copyOf(
        ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(index).putInt(part).flip());
  }

  private Position scan(Position from) {
    TreeSet<Integer> numbers = new TreeSet<>(tables.keyspaces());
    numbers.add(CopyPage.SESSIONS);
    for (int table : numbers.tailSet(from.table())) {
      try (Cursor cursor =
          scan(tables.copied(table), table == from.table() ? from.key() : Bytes.EMPTY)) {
        while (cursor.next()) {
          if (!add(table, cursor.key(), cursor.value())) {
            return new Position(table, cursor.key(), 0, totalBytes);
          }
        }
      }
    }
    return new Position(Position.CHANGES, Bytes.EMPTY, 0, totalBytes);
  }

  private CopyPage follow(Position from, long time) {
    Bytes last = from.key();
    int offset = from.offset();
    try (Cursor cursor = scan(tables.changed(), from.key())) {
      while (cursor.next()) {
        last = cursor.key();
        int copied = last.equals(from.key()) ? from.offset() : 0;
        BinaryReader in =
            new BinaryReader(Bytes.copyOf(MetaRecord.open(last, cursor.value())), "changed keys");
        for (offset = 0; in.remaining() > 0; offset++) {
          int table = in.number("table", 0, Integer.MAX_VALUE) - 1;
          Bytes key = in.bytes("key", in.remaining());
          if (offset >= copied && !add(table, key, engine.get(tables.copied(table), key))) {
            return new CopyPage(
                rows, new Position(Position.CHANGES, last, offset, totalBytes), false, time);
          }
        }
      }
    }
    return new CopyPage(rows, new Position(Position.CHANGES, last, offset, totalBytes), true, time);
  }

  private Cursor scan(Table table, Bytes from) {
    return engine.scan(table, ScanRange.forward(new KeyRange(from.isEmpty() ? null : from, null)));
  }

  /** Adds a row, or returns false if the page is full. Throws DAMAGED rather than spread damage. */
  private boolean add(int table, Bytes key, @Nullable Bytes stored) {
    Row row = new Row(table, key, stored);
    if (!rows.isEmpty() && pageBytes + row.bytes() > PAGE_BYTES) {
      return false;
    }
    if (stored != null && table == CopyPage.SESSIONS) {
      MetaRecord.open(key, stored);
    } else if (stored != null) {
      ValueHeader.decode(tables.of(table).name(), key, stored);
    }
    rows.add(row);
    pageBytes += row.bytes() + ROW_BYTES;
    totalBytes += row.bytes();
    return true;
  }
}
