package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.ResultCodec;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.storage.EngineLimits;
import java.util.Collection;
import java.util.List;

/**
 * Encodes writes for the log and for peers: a count, then for each write its keyspace number, its
 * key and its stored value.
 */
public final class CellCodec {
  private static final int FORMAT = 1;

  /** An upper bound on the format byte and the count. */
  static final int HEADER_BYTES = 6;

  private CellCodec() {}

  static int maxBytes(Collection<Cell> cells) {
    long bytes = HEADER_BYTES;
    for (Cell cell : cells) {
      bytes += bytes(cell.keyspace(), cell.key(), cell.stored().length());
    }
    return Math.toIntExact(bytes);
  }

  /** Returns the encoded size of one cell. */
  static long bytes(int keyspace, Bytes key, int storedBytes) {
    return (long) ResultCodec.varintBytes(keyspace)
        + ResultCodec.varintBytes(key.length())
        + key.length()
        + ResultCodec.varintBytes(storedBytes)
        + storedBytes;
  }

  public static Bytes encode(Collection<Cell> cells) {
    BinaryWriter out = new BinaryWriter().reserve(maxBytes(cells)).octet(FORMAT);
    write(cells, out);
    return out.finish();
  }

  public static List<Cell> decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "write batch");
    in.format(FORMAT);
    List<Cell> cells = read(in);
    in.end();
    return cells;
  }

  static void write(Collection<Cell> cells, BinaryWriter out) {
    out.number(cells.size());
    for (Cell cell : cells) {
      out.number(cell.keyspace()).bytes(cell.key()).bytes(cell.stored());
    }
  }

  static List<Cell> read(BinaryReader in) {
    return in.list("writes", CellCodec::cell);
  }

  private static Cell cell(BinaryReader in) {
    int keyspace = in.number("keyspace", 1, Integer.MAX_VALUE);
    Cell cell =
        new Cell(
            keyspace, CommandCodec.key(in), in.bytes("entry", EngineLimits.GUARANTEED_VALUE_BYTES));
    // Parse the header now so that a corrupted write is rejected before it is stored.
    cell.header();
    return cell;
  }
}
