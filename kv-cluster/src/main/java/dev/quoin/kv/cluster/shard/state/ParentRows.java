package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.entry.VerifiedLookup;
import dev.quoin.kv.core.operation.CopyPage;
import dev.quoin.kv.core.operation.CopyPage.Position;
import dev.quoin.kv.core.operation.CopyPage.Row;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads one {@link CopyPage} from the parent of a split. The pages first scan all tables, and then
 * repeat the rows that have changed since the split began, with their current values. A row is
 * skipped wherever a later change will repeat it.
 *
 * <p>The table {@code changed} lists those rows. Its key is a log index and the number of a part,
 * and its value is a sequence of table numbers, each plus one, and keys.
 */
final class ParentRows {

  /** Counted for every row, which limits the number of small rows in a page. */
  private static final int ROW_BYTES = 32;

  /** A skipped row counts with this fraction of its size, which limits the reads for a page. */
  private static final int SKIP_DISCOUNT = 16;

  private final StorageEngine engine;
  private final Tables tables;
  private final int maxBytes;
  private final long appliedIndex;
  private final List<Row> rows = new ArrayList<>();

  /** The changed rows that this page holds, without their values. */
  private final Set<Row> repeated = new HashSet<>();

  private long pageBytes;
  private long totalBytes;

  private ParentRows(StorageEngine engine, Tables tables, Query.ReadCopy query, long appliedIndex) {
    this.engine = engine;
    this.tables = tables;
    this.maxBytes = query.pageBytes();
    this.appliedIndex = appliedIndex;
    this.totalBytes = query.from().bytes();
  }

  static CopyPage read(
      StorageEngine engine, Tables tables, Query.ReadCopy query, long appliedIndex, long time) {
    ParentRows page = new ParentRows(engine, tables, query, appliedIndex);
    Position from = query.from();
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

  private static long indexOf(Bytes changedKey) {
    return changedKey.asByteBuffer().getLong();
  }

  private Position scan(Position from) {
    long trackedAfter;
    try (Cursor first = scan(tables.changed(), Bytes.EMPTY)) {
      trackedAfter = first.next() ? indexOf(first.key()) : Long.MAX_VALUE;
    }
    TreeSet<Integer> numbers = new TreeSet<>(tables.keyspaces());
    numbers.add(CopyPage.SESSIONS);
    for (int table : numbers.tailSet(from.table())) {
      Bytes next =
          TableReader.of(engine)
              .read(
                  tables.copied(table),
                  table == from.table() ? from.key() : null,
                  row -> add(new Row(table, row.key(), row.stored()), trackedAfter));
      if (next != null) {
        return new Position(table, next, 0, totalBytes);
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
          if (offset >= copied && !addChanged(table, key, indexOf(last))) {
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

  private boolean addChanged(int table, Bytes key, long index) {
    Row name = new Row(table, key, null);
    // A change that was applied while this page is being read may be newer than the copied row.
    if (index <= appliedIndex && repeated.contains(name)) {
      return count(0);
    }
    int before = rows.size();
    boolean hasRoom =
        add(new Row(table, key, VerifiedLookup.get(engine, tables.copied(table), key)), index);
    if (rows.size() > before) {
      repeated.add(name);
    }
    return hasRoom;
  }

  /**
   * Adds a row unless it was written after log entry {@code index}. Returns false if the page is
   * full, and throws DAMAGED rather than spread damage.
   */
  private boolean add(Row row, long index) {
    Bytes stored = row.stored();
    if (stored != null && row.table() == CopyPage.SESSIONS) {
      MetaRecord.open(row.key(), stored);
    } else if (stored != null) {
      long written = ValueHeader.decode(tables.of(row.table()).name(), row.key(), stored).index();
      if (written > index && written <= appliedIndex) {
        return count(row.bytes() / SKIP_DISCOUNT);
      }
    }
    if (!count(row.bytes())) {
      return false;
    }
    rows.add(row);
    totalBytes += row.bytes();
    return true;
  }

  private boolean count(int bytes) {
    if (pageBytes > 0 && pageBytes + bytes > maxBytes) {
      return false;
    }
    pageBytes += bytes + ROW_BYTES;
    return true;
  }
}
