package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.routing.KeyHash;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A deletion of all older writes in a range of an eventual shard, for the replicas that could not
 * list their keys. It is stored and replicated as an ordinary cell of a reserved keyspace, which
 * earlier releases keep without acting on it.
 *
 * @param stamp the version of the deletion
 */
public record RangeTombstone(int keyspace, KeyRange range, ValueHeader stamp) {
  /** The number of the keyspace that holds these cells. */
  public static final int KEYSPACE = Integer.MAX_VALUE;

  private static final int FORMAT = 1;

  /** Returns the cell, whose key is the time of the deletion and a hash of its value. */
  public Cell cell() {
    Bytes value =
        new BinaryWriter()
            .octet(FORMAT)
            .number(keyspace)
            .optional(range.from())
            .optional(range.to())
            .finish();
    ByteBuffer key = ByteBuffer.allocate(2 * Long.BYTES);
    key.putLong(stamp.index()).putLong(KeyHash.of(value));
    return Cell.put(KEYSPACE, Bytes.copyOf(key.flip()), stamp, value);
  }

  /**
   * Reverses {@link #cell}. Returns null for a cell in another format, which is only stored, as
   * earlier releases store these: a logged write must never fail to merge.
   */
  static @Nullable RangeTombstone of(Cell cell) {
    try {
      return decode(cell);
    } catch (KvException otherFormat) {
      return null;
    }
  }

  private static RangeTombstone decode(Cell cell) {
    ValueHeader stamp = cell.header();
    // A view would keep the cell's whole message in memory.
    Bytes value =
        Bytes.copyOf(cell.stored().slice(stamp.bytes(), cell.stored().length()).asByteBuffer());
    BinaryReader in = new BinaryReader(value, "range tombstone");
    in.format(FORMAT);
    int keyspace = in.number("keyspace", 1, KEYSPACE - 1);
    KeyRange range =
        new KeyRange(in.optional("from", value.length()), in.optional("to", value.length()));
    in.end();
    return new RangeTombstone(keyspace, range, stamp);
  }

  /** Returns whether this deletes a cell that has the given header. */
  boolean covers(Cell cell, ValueHeader header) {
    return cell.keyspace() == keyspace
        && !Cell.isRemoval(header)
        && header.version().compareTo(stamp.version()) < 0
        && range.contains(cell.key());
  }

  /** Returns the tombstone that replaces a covered cell. */
  Cell removal(Cell covered) {
    return Cell.removal(keyspace, covered.key(), stamp);
  }
}
