package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;

/** Appends to a value, up to the keyspace's value limit. A missing entry counts as empty. */
public record AppendOperation(int keyspace, Bytes key, Bytes suffix, int limitBytes)
    implements Operation.OnKey {
  static AppendOperation of(KeyspaceRoute keyspace, Bytes key, Edit.Append edit) {
    KeyspaceLimits.checkValue(keyspace, key, edit.suffix());
    return new AppendOperation(keyspace.number(), key, edit.suffix(), keyspace.valueLimitBytes());
  }

  static AppendOperation decode(BinaryReader in) {
    return new AppendOperation(
        CommandCodec.keyspace(in),
        CommandCodec.key(in),
        in.bytes("suffix", CommandCodec.MAX_VALUE_BYTES),
        in.number("limit", 0, CommandCodec.MAX_VALUE_BYTES));
  }

  @Override
  public Type type() {
    return Type.APPEND;
  }

  @Override
  public void encodeFields(BinaryWriter out) {
    out.number(keyspace).bytes(key).bytes(suffix).number(limitBytes);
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
    cost.put(key, 0, false);
    cost.rewrite(limitBytes);
  }

  @Override
  public Result execute(WriteView view) {
    StoredEntry before = view.find(keyspace, key);
    long length = (long) suffix.length() + (before == null ? 0 : before.value().length());
    if (length > limitBytes) {
      return new Result.Refused(
          ErrorCode.TOO_LARGE,
          Outcome.NOT_APPLIED,
          "key %s: value of %s bytes (expected: <= %s)".formatted(key, length, limitBytes));
    }
    Bytes value = before == null ? suffix : before.value().concat(suffix);
    return Result.updated(
        view.write(keyspace, key, value, Lifespan.KEPT, StoredEntry.headerOf(before)), length);
  }
}
