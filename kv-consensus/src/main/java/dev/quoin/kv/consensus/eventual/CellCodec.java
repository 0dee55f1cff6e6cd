package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.state.Cell;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The binary form of writes, in the log and between nodes: how many, and for each the number of its
 * keyspace, the key, and what stands in the engine.
 */
public final class CellCodec {
  private static final int FORMAT = 1;
  private static final int MAX_FIELD_BYTES = 17 << 20;

  /** Enough for the numbers in front of a write, or of all of them. */
  private static final int NUMBERS_BYTES = 24;

  private CellCodec() {}

  static int mostBytes(Collection<Cell> cells) {
    return Math.toIntExact(PendingWrites.bytes(cells) + (cells.size() + 1L) * NUMBERS_BYTES);
  }

  static Bytes encode(Collection<Cell> cells) {
    BinaryWriter out = new BinaryWriter().reserve(mostBytes(cells)).octet(FORMAT);
    write(cells, out);
    return out.finish();
  }

  public static List<Cell> decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "writes of a shard");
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
    int count = in.number("writes", 0, in.remaining());
    List<Cell> cells = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int keyspace = in.number("keyspace", 1, Integer.MAX_VALUE);
      Cell cell =
          new Cell(keyspace, in.bytes("key", MAX_FIELD_BYTES), in.bytes("entry", MAX_FIELD_BYTES));
      // What was damaged on its way goes no further.
      cell.header();
      cells.add(cell);
    }
    return cells;
  }
}
