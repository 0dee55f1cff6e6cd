package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;

/** Writes a value if a condition holds. {@link Lifespan} encodes the expiry. */
public record PutOperation(int keyspace, Bytes key, Bytes value, Condition condition, long lifespan)
    implements Operation.OnKey {
  static PutOperation of(KeyspaceRoute keyspace, Request.Put put) {
    KeyspaceLimits.checkValue(keyspace, put.key(), put.value());
    return new PutOperation(
        keyspace.number(),
        put.key(),
        put.value(),
        Condition.of(put.options()),
        Lifespan.of(put.options().expiry()));
  }

  static PutOperation decode(BinaryReader in) {
    return new PutOperation(
        CommandCodec.keyspace(in),
        CommandCodec.key(in),
        in.bytes("value", CommandCodec.MAX_VALUE_BYTES),
        CommandCodec.condition(in),
        in.number());
  }

  @Override
  public Type type() {
    return Type.PUT;
  }

  @Override
  public void encodeFields(BinaryWriter out) {
    CommandCodec.condition(condition, out.number(keyspace).bytes(key).bytes(value));
    out.number(lifespan);
  }

  @Override
  public boolean addsData() {
    return true;
  }

  @Override
  public boolean changesOneRecord() {
    return !Lifespan.isIndexed(lifespan);
  }

  @Override
  public void addCostTo(WriteCost cost) {
    cost.put(key, value.length(), Lifespan.isIndexed(lifespan));
  }

  @Override
  public Result execute(WriteView view) {
    // An unconditional put does not read the old entry, so it can overwrite a damaged one.
    ValueHeader before = null;
    if (!(condition instanceof Condition.Always) || lifespan == Lifespan.KEPT) {
      before = view.header(keyspace, key);
      Version found = before == null ? null : before.version();
      if (!condition.holds(found)) {
        return new Result.ConditionFailed(found);
      }
    }
    Version written = view.write(keyspace, key, value, lifespan, before);
    return written == null ? Result.Refused.entryTooLarge() : new Result.Written(written);
  }
}
