package dev.quoin.kv.core.entry;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads whole tables in pages, for scrubs, comparisons, transfers, splits, backups and recoveries.
 * It verifies the checksum of every entry, so that none of them spreads damage, and it never passes
 * a dropped table off as an empty one. It holds no resources between pages. Immutable.
 */
public final class TableReader {
  private static final Bytes ANY_KEY = Bytes.utf8("any key");

  /** One record of a table. Its bytes may be views of a larger array. */
  public static final class Row {
    private final Table table;
    private final Bytes key;
    private final Bytes stored;
    private @Nullable ValueHeader header;

    private Row(Table table, Bytes key, Bytes stored) {
      this.table = table;
      this.key = key;
      this.stored = stored;
    }

    public Bytes key() {
      return key;
    }

    /** Returns the value as the engine stores it. */
    public Bytes stored() {
      return stored;
    }

    /** Returns the verified header of the value, or throws DAMAGED. */
    public ValueHeader header() {
      if (header == null) {
        header = ValueHeader.decode(table.name(), key, stored);
      }
      return header;
    }
  }

  /**
   * Records that cannot be read.
   *
   * @param keys the range that was skipped
   * @param key the key of the only record in that range, or null if its keys are unreadable too
   */
  public record Unreadable(String table, KeyRange keys, @Nullable Bytes key, KvException cause) {}

  /** The size of one step of a pass, which may span tables. Not thread-safe. */
  public static final class Budget {
    /** Replicas of all releases compare ranges of this size. */
    private static final int STEP_BYTES = 4 << 20;

    /** Counted for every row, which limits the number of small ones. */
    private static final int ROW_BYTES = 200;

    private long bytes;
    private long rows;

    /** Counts a row, or returns false if the step is complete without it. */
    public boolean admits(Row row) {
      if (bytes + rows * ROW_BYTES >= STEP_BYTES) {
        return false;
      }
      bytes += row.key.length() + row.stored.length();
      rows++;
      return true;
    }

    /** Returns the size of the keys and values that were admitted. */
    public long bytes() {
      return bytes;
    }
  }

  private final StorageEngine engine;
  private final StorageReader source;
  private final Consumer<Unreadable> listener;
  private final boolean skips;

  private TableReader(
      StorageEngine engine, StorageReader source, Consumer<Unreadable> listener, boolean skips) {
    this.engine = engine;
    this.source = source;
    this.listener = listener;
    this.skips = skips;
  }

  /** Returns a reader of an engine's current contents, which fails on damage. */
  public static TableReader of(StorageEngine engine) {
    return of(engine, engine);
  }

  /** Returns a reader of {@code source}, the engine or one of its snapshots. */
  public static TableReader of(StorageEngine engine, StorageReader source) {
    return new TableReader(engine, source, unreadable -> {}, false);
  }

  /** Returns a reader that reports what it cannot read to {@code listener}, and continues. */
  public TableReader reporting(Consumer<Unreadable> listener) {
    return new TableReader(engine, source, listener, true);
  }

  /** Returns whether a read has failed on data that another copy may have intact. */
  public static boolean isUnreadable(KvException failure) {
    return failure.code() == ErrorCode.DAMAGED || failure.code() == ErrorCode.IO_ERROR;
  }

  /**
   * Passes rows to {@code page} in key order, until it returns false. Blocks on disk.
   *
   * @param from the first key, or null or empty for the start of the table
   * @return the key of the row for which {@code page} returned false, or null at the table's end
   * @throws KvException NOT_FOUND if the table was dropped; DAMAGED or IO_ERROR after the rows that
   *     precede the damage, unless the reader is {@link #reporting}
   */
  public @Nullable Bytes read(Table table, @Nullable Bytes from, Predicate<Row> page) {
    Bytes next = scan(table, from == null || from.isEmpty() ? null : from, page);
    checkNotDropped(engine, table);
    return next;
  }

  /** Throws NOT_FOUND if a table was dropped, which a snapshot may show as empty instead. */
  public static void checkNotDropped(StorageEngine engine, Table table) {
    try {
      var _ = engine.get(table, ANY_KEY);
    } catch (KvException e) {
      if (!isUnreadable(e)) {
        throw e;
      }
    }
  }

  private @Nullable Bytes scan(Table table, @Nullable Bytes first, Predicate<Row> page) {
    boolean hasHeaders = VerifiedLookup.hasHeaders(table);
    Bytes from = first;
    while (true) {
      Bytes last = null;
      try (Cursor cursor =
          new LenientCursor(source, table, ScanRange.forward(new KeyRange(from, null)))) {
        KvException failure = null;
        while (failure == null) {
          try {
            if (!cursor.next()) {
              return null;
            }
          } catch (KvException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
              return null; // a table that was created after a snapshot is empty in it
            }
            failure = skipped(e);
            continue;
          }
          last = cursor.key();
          Row row = row(table, cursor, hasHeaders);
          if (row != null && !page.test(row)) {
            return Bytes.copyOf(last.asByteBuffer());
          }
        }
        Bytes start = last == null ? from : KeyRange.after(last);
        from = nextReadable(table, start == null ? Bytes.EMPTY : start);
        listener.accept(new Unreadable(table.name(), new KeyRange(start, from), null, failure));
      }
      if (from == null) {
        return null;
      }
    }
  }

  /** Returns the row at a cursor, or null after reporting that it is damaged. */
  private @Nullable Row row(Table table, Cursor cursor, boolean hasHeaders) {
    Bytes key = cursor.key();
    try {
      Row row = new Row(table, key, cursor.value());
      if (hasHeaders) {
        row.header();
      }
      return row;
    } catch (KvException e) {
      Bytes copy = Bytes.copyOf(key.asByteBuffer());
      listener.accept(new Unreadable(table.name(), KeyRange.single(copy), copy, skipped(e)));
      return null;
    }
  }

  /** Returns a failure that this reader continues after, and throws any other. */
  private KvException skipped(KvException failure) {
    if (!skips || !isUnreadable(failure)) {
      throw failure;
    }
    return failure;
  }

  /**
   * Returns the first readable key after an unreadable block, or null if there is none. An engine
   * cannot say where the block ends, so this tries keys at growing distances, and then walks back.
   * It may miss the keys between two such blocks, which then count as unreadable too.
   */
  private @Nullable Bytes nextReadable(Table table, Bytes start) {
    byte[] prefix = Arrays.copyOf(start.toByteArray(), Math.max(1, start.length()));
    for (int depth = prefix.length - 1; depth >= 0; depth--) {
      for (int value = (prefix[depth] & 0xFF) + 1; value <= 0xFF; value++) {
        prefix[depth] = (byte) value;
        Bytes probe = Bytes.copyOf(Arrays.copyOf(prefix, depth + 1));
        try (Cursor cursor = keys(table, KeyRange.atLeast(probe), false)) {
          return walkBack(table, start, cursor.next() ? cursor.key() : null);
        } catch (KvException e) {
          var _ = skipped(e);
        }
      }
    }
    return walkBack(table, start, null);
  }

  /** Returns the lowest key above {@code start} from which all keys up to {@code end} are read. */
  private @Nullable Bytes walkBack(Table table, Bytes start, @Nullable Bytes end) {
    Bytes lowest = end;
    try (Cursor cursor = keys(table, new KeyRange(KeyRange.after(start), end), true)) {
      while (cursor.next()) {
        lowest = cursor.key();
      }
    } catch (KvException e) {
      var _ = skipped(e);
    }
    return lowest == null ? null : Bytes.copyOf(lowest.asByteBuffer());
  }

  private Cursor keys(Table table, KeyRange range, boolean reverse) {
    return source.scan(table, new ScanRange(range, reverse, true));
  }
}
