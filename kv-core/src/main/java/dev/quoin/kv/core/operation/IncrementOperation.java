package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;

/** Adds to a value that is a decimal integer. A missing entry counts as 0. */
public record IncrementOperation(int keyspace, Bytes key, long delta) implements Operation.OnKey {
  private static final int MAX_DIGITS = Long.toString(Long.MIN_VALUE).length();

  static IncrementOperation of(KeyspaceRoute keyspace, Bytes key, Edit.Increment edit) {
    return new IncrementOperation(keyspace.number(), key, edit.delta());
  }

  static IncrementOperation decode(BinaryReader in) {
    return new IncrementOperation(CommandCodec.keyspace(in), CommandCodec.key(in), in.number());
  }

  @Override
  public Type type() {
    return Type.INCREMENT;
  }

  @Override
  public void encodeFields(BinaryWriter out) {
    out.number(keyspace).bytes(key).number(delta);
  }

  @Override
  public boolean addsData() {
    return true;
  }

  @Override
  public boolean changesOneRecord() {
    return true;
  }

  @Override
  public void addCostTo(WriteCost cost) {
    cost.put(key, MAX_DIGITS, false);
  }

  @Override
  public Result execute(WriteView view) {
    StoredEntry before = view.find(keyspace, key);
    long sum;
    try {
      sum = new Edit.Increment(delta).addTo(key, before == null ? null : before.value());
    } catch (KvException e) {
      return new Result.Refused(e.code(), Outcome.NOT_APPLIED, String.valueOf(e.getMessage()));
    }
    Bytes value = Bytes.utf8(Long.toString(sum));
    return Result.updated(
        view.write(keyspace, key, value, Lifespan.KEPT, StoredEntry.headerOf(before)), sum);
  }
}
