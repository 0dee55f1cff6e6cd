package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.storage.EngineLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Rows of a parent shard on their way to its children. Immutable.
 *
 * @param next where the next page starts
 * @param isLast whether the pages up to this one hold the parent's whole state as of the read
 * @param time the parent's hybrid time, which the children must not fall behind
 */
public record CopyPage(List<Row> rows, Position next, boolean isLast, long time) {
  /** The table number of the sessions. Other tables have the number of their keyspace. */
  public static final int SESSIONS = -1;

  /** The largest size of a page, unless it has only one row. */
  public static final int MAX_BYTES = 4 << 20;

  public CopyPage {
    rows = List.copyOf(rows);
  }

  /** A row as the engine stores it, or its deletion if {@code stored} is null. */
  public record Row(int table, Bytes key, @Nullable Bytes stored) {
    public int bytes() {
      return key.length() + (stored == null ? 0 : stored.length());
    }

    private void write(BinaryWriter out) {
      out.number(table + 1L).bytes(key).optional(stored);
    }

    private static Row read(BinaryReader in) {
      return new Row(
          in.number("table", 0, Integer.MAX_VALUE) - 1,
          CommandCodec.key(in),
          in.optional("value", EngineLimits.GUARANTEED_VALUE_BYTES));
    }
  }

  /**
   * The progress of a copy, which scans the tables in order and then follows the changed keys.
   *
   * @param table the table that is being scanned, or {@link #CHANGES}
   * @param key the first key that is not copied yet; empty at the start of a table
   * @param offset for {@link #CHANGES}, how many keys of the record {@code key} are copied
   * @param bytes the size of the rows so far, for progress reports
   */
  public record Position(int table, Bytes key, int offset, long bytes) {
    /** The table number of the changed keys. */
    public static final int CHANGES = Integer.MAX_VALUE - 1;

    public static final Position START = new Position(SESSIONS, Bytes.EMPTY, 0, 0);

    /** Returns whichever position comes first. */
    public Position orEarlier(Position other) {
      return Comparator.comparingInt(Position::table)
                  .thenComparing(Position::key)
                  .thenComparingInt(Position::offset)
                  .compare(this, other)
              <= 0
          ? this
          : other;
    }

    public void write(BinaryWriter out) {
      out.number(table + 1L).bytes(key).number(offset).number(bytes);
    }

    public static Position read(BinaryReader in) {
      int table = in.number("table", 0, Integer.MAX_VALUE) - 1;
      // Copied, because a position outlives the large message that it arrives in.
      Bytes key = Bytes.copyOf(in.bytes("key", CommandCodec.MAX_KEY_BYTES + 1).toByteArray());
      return new Position(table, key, in.number("offset", 0, Integer.MAX_VALUE), in.number());
    }
  }

  /**
   * Returns the rows of the two children, the one with the lower hashes first. Both get all
   * sessions and leases.
   *
   * @param shards the pool's shard count before the split
   * @param rules returns a keyspace's route rule, or null if the keyspace was dropped
   */
  public List<CopyPage> halves(int shards, IntFunction<@Nullable RouteRule> rules) {
    List<List<Row>> halves = List.of(new ArrayList<>(), new ArrayList<>());
    for (Row row : rows) {
      ExpiryIndex.Place entry = entryOf(row);
      if (entry == null) {
        Row shared = shared(row, shards, rules);
        halves.forEach(half -> half.add(shared));
        continue;
      }
      RouteRule rule = rules.apply(entry.keyspace());
      if (rule != null) {
        halves
            .get(KeyHash.shard(rule.hash(entry.keyspace(), entry.key()), 2 * shards) % 2)
            .add(row);
      }
    }
    return halves.stream().map(half -> new CopyPage(half, next, isLast, time)).toList();
  }

  /** Returns the entry whose shard a row belongs in, or null if both children need the row. */
  private static ExpiryIndex.@Nullable Place entryOf(Row row) {
    if (row.table > ExpiryIndex.KEYSPACE) {
      return new ExpiryIndex.Place(row.table, row.key);
    }
    // A deleted index record no longer holds the full key of its entry.
    return row.table == SESSIONS || row.stored == null
        ? null
        : LeaseIndex.entryOf(row.key, decode(row.key, row.stored).value());
  }

  private static Row shared(Row row, int shards, IntFunction<@Nullable RouteRule> rules) {
    if (row.table == SESSIONS
        || row.stored == null
        || !LeaseIndex.isLease(row.key)
        || rules.apply(LeaseIndex.keyspaceOf(row.key)) instanceof RouteRule.Single) {
      return row;
    }
    StoredEntry lease = decode(row.key, row.stored);
    Bytes value = LeaseIndex.spanning(lease.value(), shards);
    return new Row(row.table, row.key, lease.header().encode(row.key, value).concat(value));
  }

  private static StoredEntry decode(Bytes key, Bytes stored) {
    return StoredEntry.decode(StoreLayout.table(ExpiryIndex.KEYSPACE), key, stored);
  }

  public BinaryWriter write(BinaryWriter out) {
    out.list(rows, row -> row.write(out));
    next.write(out);
    return out.flag(isLast).number(time);
  }

  public static CopyPage read(BinaryReader in) {
    return new CopyPage(
        in.list("rows", Row::read), Position.read(in), in.flag("last"), in.number());
  }
}
