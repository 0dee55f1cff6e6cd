package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;

/** Deletes an entry if a condition holds. */
public record DeleteOperation(int keyspace, Bytes key, Condition condition)
    implements Operation.OnKey {
  static DeleteOperation of(KeyspaceRoute keyspace, Request.Delete delete) {
    return new DeleteOperation(keyspace.number(), delete.key(), Condition.of(delete.options()));
  }

  static DeleteOperation decode(BinaryReader in) {
    return new DeleteOperation(
        CommandCodec.keyspace(in), CommandCodec.key(in), CommandCodec.condition(in));
  }

  @Override
  public Type type() {
    return Type.DELETE;
  }

  @Override
  public void encodeFields(BinaryWriter out) {
    CommandCodec.condition(condition, out.number(keyspace).bytes(key));
  }

  @Override
  public boolean changesOneRecord() {
    return true;
  }

  @Override
  public void addCostTo(WriteCost cost) {
    cost.remove(key);
  }

  @Override
  public Result execute(WriteView view) {
    boolean exists;
    if (condition instanceof Condition.Always) {
      exists = view.has(keyspace, key);
    } else {
      Version found = StoredEntry.version(view.find(keyspace, key));
      if (!condition.holds(found)) {
        return new Result.ConditionFailed(found);
      }
      exists = found != null;
    }
    if (!view.hasRoom(1, WriteView.countedBytes(key))) {
      return Result.Refused.entryTooLarge();
    }
    view.remove(keyspace, key);
    return new Result.Deleted(exists ? 1 : 0, false);
  }
}
