package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Deletes the first entries of a range. The result says whether more remain.
 *
 * @param limit the maximum number of entries to delete; expired ones are deleted but not counted
 */
public record DeleteRangeOperation(int keyspace, KeyRange range, int limit) implements Operation {
  public DeleteRangeOperation {
    if (limit < 1) {
      throw new IllegalArgumentException("limit: " + limit + " (expected: >= 1)");
    }
  }

  static DeleteRangeOperation decode(BinaryReader in) {
    return new DeleteRangeOperation(
        CommandCodec.keyspace(in),
        CommandCodec.range(in),
        in.number("limit", 1, CommandCodec.MAX_DELETE_LIMIT));
  }

  @Override
  public Type type() {
    return Type.DELETE_RANGE;
  }

  @Override
  public void encodeFields(BinaryWriter out) {
    CommandCodec.range(out.number(keyspace), range).number(limit);
  }

  @Override
  public void addKeysTo(ReadWriteSet keys) {
    keys.write(keyspace, range);
  }

  @Override
  public void addCostTo(WriteCost cost) {
    cost.rewrite((long) limit * ExpirySweep.MAX_REMOVAL_BYTES);
    cost.removeExpired();
  }

  @Override
  public Result execute(WriteView view) {
    if (range.isEmpty()) {
      return new Result.Deleted(0, false);
    }
    List<Bytes> deleted = new ArrayList<>();
    long bytes = 0;
    long count = 0;
    boolean more = false;
    try (WriteView.Keys keys = view.keys(keyspace, range)) {
      while (!more && keys.next()) {
        Bytes key = keys.key();
        bytes += key.length();
        boolean counts = !keys.isExpired();
        more = (counts && count == limit) || !view.hasRoom(deleted.size() + 1, bytes);
        if (!more) {
          deleted.add(key);
          count += counts ? 1 : 0;
        }
      }
    }
    for (Bytes key : deleted) {
      view.remove(keyspace, key);
    }
    return new Result.Deleted(count, more);
  }
}
