package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.storage.EngineLimits;
import java.util.ArrayList;
import java.util.List;

/**
 * Deletes the first entries of a range. The result says whether more remain.
 *
 * @param limit the maximum number of entries to delete; expired ones are deleted but not counted
 * @param isBounded whether the step also ends once it has read {@link #MAX_EXAMINED_BYTES}. The
 *     logs of earlier releases hold steps without that bound
 */
public record DeleteRangeOperation(int keyspace, KeyRange range, int limit, boolean isBounded)
    implements Operation {
  /** Bounds the time for which a step delays other writes. Replicas must agree on it. */
  static final long MAX_EXAMINED_BYTES = 16L << 20;

  /** Counted for each entry in addition to its value, which bounds the number of expired ones. */
  static final int ENTRY_BYTES = 1 << 10;

  public DeleteRangeOperation {
    if (limit < 1) {
      throw new IllegalArgumentException("limit: " + limit + " (expected: >= 1)");
    }
  }

  /** Creates a step that every release executes alike. */
  public DeleteRangeOperation(int keyspace, KeyRange range, int limit) {
    this(keyspace, range, limit, false);
  }

  static DeleteRangeOperation decode(BinaryReader in, boolean isBounded) {
    return new DeleteRangeOperation(
        CommandCodec.keyspace(in),
        CommandCodec.range(in),
        in.number("limit", 1, CommandCodec.MAX_DELETE_LIMIT),
        isBounded);
  }

  @Override
  public Type type() {
    return isBounded ? Type.BOUNDED_DELETE_RANGE : Type.DELETE_RANGE;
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
    long examined = 0;
    long count = 0;
    boolean more = false;
    try (WriteView.Keys keys = view.keys(keyspace, range)) {
      while (!more && keys.next()) {
        Bytes key = keys.key();
        bytes += WriteView.countedBytes(key);
        boolean counts = !keys.isExpired();
        more =
            (counts && count == limit)
                || !view.hasRoom(deleted.size() + 1, bytes)
                || (isBounded && examined >= MAX_EXAMINED_BYTES)
                || (!deleted.isEmpty() && endsBeforeLongKey(key, bytes));
        if (!more) {
          // The cursor's key may be a view of an array that also holds values.
          deleted.add(Bytes.copyOf(key.asByteBuffer()));
          examined += ENTRY_BYTES + keys.valueBytes();
          count += counts ? 1 : 0;
        }
      }
    }
    for (Bytes key : deleted) {
      view.remove(keyspace, key);
    }
    return new Result.Deleted(count, more);
  }

  /** A step takes fewer long keys, so that it is no larger than one of short keys can be. */
  private boolean endsBeforeLongKey(Bytes key, long bytes) {
    int shortKey = EngineLimits.GUARANTEED_KEY_BYTES;
    return key.length() > shortKey && bytes > (long) limit * shortKey;
  }
}
